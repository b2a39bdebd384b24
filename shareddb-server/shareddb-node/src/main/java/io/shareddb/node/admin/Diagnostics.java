package io.shareddb.node.admin;

import io.shareddb.api.v1.cluster.DiagnosticsEndpoints;
import io.shareddb.log.io.FailureText;
import io.shareddb.node.config.Setting;
import io.shareddb.node.config.internal.NodeConfig;
import io.shareddb.node.config.internal.Secret;
import io.shareddb.node.layout.NodeLayout;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Collects a node's logs, thread dump and JVM details for a bug report. Stateless.
 *
 * @param layout the node's files
 * @param secrets the values to redact wherever they appear
 */
public record Diagnostics(NodeLayout layout, List<String> secrets) implements DiagnosticsEndpoints.NodeFiles {
    private static final int LOG_TAIL_BYTES = 1 << 20;
    /** Matches passwords in statements and settings that log messages may quote. */
    private static final Pattern PASSWORD = Pattern.compile(
            "(?i)(identified\\s+(?:by|with\\s+\\S+\\s+(?:by|as))|password\\s*[=:(]?)\\s*(?:'[^']*'|\"[^\"]*\")");
    /** Matches a log line in JSON with attributes, which may quote documents unless the component handles none. */
    private static final Pattern JSON_ATTRIBUTES = Pattern.compile(
            "(?md)^(\\{\"t\":[^}]*},\"s\":\"\\w+\", *\"c\":\"(?!CONTROL|ELECTION|REPL_HB|WT).*?\"attr\":).*$");

    /** Matches the rest of a PostgreSQL log line that quotes a statement, its parameters or its plan. */
    private static final Pattern STATEMENT = Pattern.compile("(?md)((?:(?:LOG:  |ms  )(?:statement|plan"
            + "|(?:parse|bind|execute) [^:\\n]*)|DETAIL:  [Pp]arameters|STATEMENT|QUERY|CONTEXT|LOG:  AUDIT):).*$");

    /** Matches the further lines of a PostgreSQL message, which start with a tab. */
    private static final Pattern CONTINUATION = Pattern.compile("(?md)^\\t.*\\n?");

    public Diagnostics {
        secrets = secrets.stream()
                .filter(secret -> !secret.isEmpty())
                .sorted(Comparator.comparingInt(String::length).reversed()) // One secret may contain another.
                .toList();
    }

    /** Returns the diagnostics of a node, which redact all secrets in {@code config}. */
    public static Diagnostics of(NodeLayout layout, NodeConfig config) {
        Stream<String> settings =
                Stream.of(Setting.values()).filter(Setting::isSecret).map(config.settings()::text);
        // No setting contains a cluster secret that the node has read from a file.
        Stream<String> trust = Stream.of(config.trust().secret(), config.trust().previous())
                .flatMap(Optional::stream)
                .map(Secret::value);
        Stream<String> password = Stream.of(config.access().password().value());
        return new Diagnostics(
                layout,
                Stream.of(settings, trust, password)
                        .flatMap(Function.identity())
                        .toList());
    }

    @Override
    public String toString() {
        return "Diagnostics[" + layout.directory() + "]";
    }

    @Override
    public Map<String, String> read() {
        Map<String, String> files = logs();
        files.put("threads.txt", threadDump());
        files.put("java.txt", jvmInfo());
        return files;
    }

    /** Returns the redacted tail of each log file, by file name. This also works while the node is not running. */
    public Map<String, String> logs() {
        Map<String, String> files = new LinkedHashMap<>();
        for (Path file : logFiles()) {
            if (Files.isReadable(file)) {
                String tail = readTail(file);
                String text = file.equals(layout.engineLog())
                        ? CONTINUATION.matcher(tail).replaceAll("")
                        : tail;
                files.put(file.getFileName().toString(), redact(text));
            }
        }
        return files;
    }

    private List<Path> logFiles() {
        Path recent = layout.recentLog();
        // The current file is nearly empty after a rotation.
        Path rotated = recent.resolveSibling(recent.getFileName() + ".1");
        return List.of(layout.operatorLog(), rotated, recent, layout.engineLog());
    }

    private static String readTail(Path file) {
        try (RandomAccessFile log = new RandomAccessFile(file.toFile(), "r")) {
            log.seek(Math.max(0, log.length() - LOG_TAIL_BYTES));
            boolean isTruncated = log.getFilePointer() > 0;
            byte[] bytes = new byte[(int) Math.min(LOG_TAIL_BYTES, log.length() - log.getFilePointer())];
            log.readFully(bytes);
            String tail = new String(bytes, StandardCharsets.UTF_8);
            // Redaction cannot recognize a line that lacks its beginning.
            return isTruncated ? tail.substring(tail.indexOf('\n') + 1) : tail;
        } catch (IOException e) {
            return "cannot be read: " + FailureText.of(e);
        }
    }

    String redact(String text) {
        String redacted = JSON_ATTRIBUTES.matcher(text).replaceAll("$1\"***\"}");
        redacted = STATEMENT.matcher(redacted).replaceAll("$1 ***");
        for (String secret : secrets) {
            redacted = redacted.replace(secret, "***");
        }
        return PASSWORD.matcher(redacted).replaceAll("$1 '***'");
    }

    private static String threadDump() {
        return Arrays.stream(ManagementFactory.getThreadMXBean().dumpAllThreads(true, true))
                .map(Diagnostics::formatThread)
                .collect(Collectors.joining("\n"));
    }

    /** Formats a thread with its full stack trace. {@link ThreadInfo#toString} prints only eight frames. */
    private static String formatThread(ThreadInfo thread) {
        StringBuilder text = new StringBuilder()
                .append('"')
                .append(thread.getThreadName())
                .append("\" ")
                .append(thread.getThreadState());
        if (thread.getLockName() != null) {
            text.append(" on ").append(thread.getLockName());
        }
        if (thread.getLockOwnerName() != null) {
            text.append(" held by \"").append(thread.getLockOwnerName()).append('"');
        }
        for (StackTraceElement frame : thread.getStackTrace()) {
            text.append("\n    at ").append(frame);
        }
        return text.append('\n').toString();
    }

    private static String jvmInfo() {
        Runtime runtime = Runtime.getRuntime();
        return "java " + Runtime.version() + "\nsystem " + System.getProperty("os.name") + " "
                + System.getProperty("os.version") + " " + System.getProperty("os.arch") + "\nprocessors "
                + runtime.availableProcessors() + "\nheap " + (runtime.totalMemory() - runtime.freeMemory()) + " of "
                + runtime.maxMemory() + " bytes\nuptime "
                + ManagementFactory.getRuntimeMXBean().getUptime() / 1000 + " s\n";
    }
}
