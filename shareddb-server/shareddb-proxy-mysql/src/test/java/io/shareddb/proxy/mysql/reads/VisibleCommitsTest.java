package io.shareddb.proxy.mysql.reads;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.MockTicker;
import io.netty.util.concurrent.Ticker;
import java.util.ArrayDeque;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class VisibleCommitsTest {
    private final MockTicker ticker = Ticker.newMockTicker();
    private final EmbeddedChannel loop =
            EmbeddedChannel.builder().ticker(ticker).build();
    private final Queue<Runnable> queries = new ArrayDeque<>();
    private OptionalLong engineSeq = OptionalLong.empty(); // The query fails while this is empty.
    private final VisibleCommits visible = new VisibleCommits(() -> engineSeq.orElseThrow(), queries::add);

    private CompletableFuture<Void> await(long seq) {
        return visible.awaitProgress(seq, loop.eventLoop()).toCompletableFuture();
    }

    private void passQueryDelay() {
        ticker.advance(5, TimeUnit.MILLISECONDS);
        loop.runPendingTasks();
    }

    @Test
    void okProvesAllEarlierCommitsAndALateOkChangesNothing() {
        visible.advanceTo(5);
        visible.advanceTo(3);

        assertThat(await(4)).isCompleted();
        assertThat(visible.isVisible(5)).isTrue();
        assertThat(visible.isVisible(6)).isFalse();
    }

    @Test
    void okWakesOnlyTheReadsThatItCovers() {
        var earlier = await(4);
        var same = await(5);
        var later = await(6);

        visible.advanceTo(5);

        assertThat(earlier).isCompleted();
        assertThat(same).isCompleted();
        assertThat(later).isNotDone();
    }

    @Test
    void promptOkSparesTheQuery() {
        var _ = await(5);
        visible.advanceTo(5);

        passQueryDelay();

        assertThat(queries).isEmpty();
    }

    @Test
    void readsShareOneQueryForACommitWithoutAnOk() {
        var first = await(5);
        var second = await(5);
        assertThat(queries).isEmpty();
        passQueryDelay();
        assertThat(queries).hasSize(1);
        assertThat(first).isNotDone();

        engineSeq = OptionalLong.of(7);
        queries.remove().run();

        assertThat(first).isCompleted();
        assertThat(second).isCompleted();
        assertThat(visible.isVisible(7)).isTrue();
    }

    @Test
    void failedQueryWakesTheReadWhichThenAsksAgain() {
        var read = await(5);
        passQueryDelay();

        queries.remove().run();

        assertThat(read).isCompleted();
        assertThat(visible.isVisible(5)).isFalse();
        assertThat(await(5)).isNotDone();
        passQueryDelay();
        assertThat(queries).hasSize(1);
    }

    @Test
    void readBesideAHangingQueryIsWokenWithoutASecondQuery() {
        var _ = await(5);
        passQueryDelay();
        var later = await(6);

        passQueryDelay();

        assertThat(later).isCompleted();
        assertThat(visible.isVisible(6)).isFalse();
        assertThat(queries).hasSize(1);
    }
}
