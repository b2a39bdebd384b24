package io.shareddb.server.chaos;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.shareddb.cluster.peer.NodeStatus.Condition;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/**
 * Finds the stops of appliers and the reseeds of one round in the nodes' forwarded logs. An applier that cannot get
 * past a transaction is a violation, unless an injected fault explains it. Thread-safe.
 */
final class Repairs extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    private static final String NODE_LOGS = "io.shareddb.junit";
    private static final Pattern REPAIR = Pattern.compile("(must be reseeded: |the applier stopped at ).*");

    /** A halt can end at once in a reseed, so a poll of the node's status would miss the condition. */
    private static final String HALT = "condition=" + Condition.HALTED;

    private final History history;
    private final Set<String> seenLines;
    private final Logger nodeLogs = (Logger) LoggerFactory.getLogger(NODE_LOGS);
    // The following fields are guarded by this, which the superclass holds during append.
    private final Set<String> nodesWithBrokenDisk = new HashSet<>();
    private final Set<String> nodesWithDamagedCounters = new HashSet<>();
    private boolean enginesCrashRepeatedly;

    private Repairs(History history, Set<String> seenLines) {
        this.history = history;
        this.seenLines = seenLines;
    }

    /**
     * Starts to watch one round.
     *
     * @param seenLines the lines of earlier rounds, because a log that a power cut has shortened is forwarded again
     */
    static Repairs watch(History history, Set<String> seenLines) {
        Repairs repairs = new Repairs(history, seenLines);
        repairs.start();
        repairs.nodeLogs.addAppender(repairs);
        return repairs;
    }

    /** Records a fault, which may explain a halt until the end of the round. */
    synchronized void recordFault(FaultKind kind, String node) {
        switch (kind) {
            case FILL_DISK, FAIL_DISK -> nodesWithBrokenDisk.add(node);
            case MISSING_ROW, ERRANT_ROW -> nodesWithDamagedCounters.add(node);
            case FATAL_STATEMENT -> enginesCrashRepeatedly = true;
            default -> {}
        }
    }

    @Override
    protected void append(ILoggingEvent event) {
        String line = event.getFormattedMessage();
        Matcher repair = REPAIR.matcher(line);
        boolean halted = line.contains(HALT);
        if (!(halted || repair.find()) || !seenLines.add(line)) {
            return;
        }
        String node = event.getLoggerName().substring(NODE_LOGS.length() + 1);
        if (!halted) {
            history.recordRepair(node, repair.group());
        } else if (!isExplained(node, line)) {
            history.recordViolation("a statement halted " + node + ": " + line);
        }
    }

    private boolean isExplained(String node, String halt) {
        return nodesWithBrokenDisk.contains(node)
                || (nodesWithDamagedCounters.contains(node) && halt.contains("counters"))
                || (enginesCrashRepeatedly && halt.contains("the engine exited"));
    }

    @Override
    public void close() {
        nodeLogs.detachAppender(this);
    }
}
