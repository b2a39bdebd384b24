package io.shareddb.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.launcher.client.StubApiServer;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ChangeStreamCommandTest {
    @Test
    void interruptedTransactionResumesOnAnotherNodeAndIsPrintedOnce() throws IOException {
        String request = "GET /v1/changes?from=7&follow=false";
        String events = """
        data: {"type":"position","seq":"6"}
        id: 6

        data: {"type":"begin","seq":"7"}

        data: {"type":"insert","seq":"7","after":{"id":1}}

        data: {"type":"commit","seq":"7"}
        id: 7
        """;
        try (StubApiServer interruptedNode =
                        new StubApiServer().on(request, 200, events).on(request, 403, "{}");
                StubApiServer otherNode =
                        new StubApiServer().on(request, 200, events + "\ndata: {\"type\":\"end\"}\n\n")) {
            var outcome = CommandLineTest.run(
                    "change", "stream", "--since", "7", "--url", interruptedNode.url() + "," + otherNode.url());

            assertThat(outcome.exitCode()).isZero();
            assertThat(outcome.out().lines()).containsExactly("7  begin", "7  insert  {\"id\":1}", "7  commit");
            assertThat(otherNode.recordedRequests())
                    .extracting(StubApiServer.RecordedRequest::lastEventId)
                    .containsExactly("6");
        }
    }
}
