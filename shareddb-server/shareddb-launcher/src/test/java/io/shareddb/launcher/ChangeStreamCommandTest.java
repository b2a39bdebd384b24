package io.shareddb.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.launcher.client.RecordedApi;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ChangeStreamCommandTest {
    @Test
    void transactionThatBreaksOffIsCompletedFromAnotherNodeAndPrintedOnce() throws IOException {
        String request = "GET /v1/changes?from=7&follow=false";
        String beginning = """
        data: {"type":"position","seq":"6"}
        id: 6

        data: {"type":"begin","seq":"7"}

        data: {"type":"insert","seq":"7","after":{"id":1}}

        data: {"type":"commit","seq":"7"}
        id: 7
        """;
        try (RecordedApi cutOff = new RecordedApi().on(request, 200, beginning).on(request, 403, "{}");
                RecordedApi other = new RecordedApi().on(request, 200, beginning + "\ndata: {\"type\":\"end\"}\n\n")) {
            var outcome =
                    CommandLineTest.run("change", "stream", "--since", "7", "--url", cutOff.url() + "," + other.url());

            assertThat(outcome.exitCode()).isZero();
            assertThat(outcome.out().lines()).containsExactly("7  begin", "7  insert  {\"id\":1}", "7  commit");
            assertThat(other.asked()).extracting(RecordedApi.Asked::lastEventId).containsExactly("6");
        }
    }
}
