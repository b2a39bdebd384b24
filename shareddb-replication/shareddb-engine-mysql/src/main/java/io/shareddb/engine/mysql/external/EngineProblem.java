package io.shareddb.engine.mysql.external;

import java.util.List;
import java.util.stream.Collectors;

/**
 * One reason why a node cannot use an engine.
 *
 * @param text a description of the problem, including its remedy unless the remedy is a server option
 * @param option the server option that solves the problem, as written on a command line; empty if there is none
 */
public record EngineProblem(String text, String option) {
    /** Describes a problem that no server option solves. */
    public EngineProblem(String text) {
        this(text, "");
    }

    /** Lists the problems, followed by their options for a command line and for an option file. */
    static String describe(List<EngineProblem> problems) {
        String findings = problems.stream().map(EngineProblem::text).collect(Collectors.joining("; "));
        List<String> options = problems.stream()
                .map(EngineProblem::option)
                .filter(option -> !option.isEmpty())
                .toList();
        if (options.isEmpty()) {
            return findings;
        }
        String lines = options.stream().map(option -> option.substring(2)).collect(Collectors.joining(", "));
        return findings + ". Restart the engine with these options (in Compose, under 'command:'): "
                + String.join(" ", options) + " (in an option file, one per line under [mysqld]: " + lines + ")";
    }
}
