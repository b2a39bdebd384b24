package io.shareddb.node.config;

import java.util.List;

/** Thrown when a node's settings are invalid. The message lists all problems. */
public final class ConfigException extends RuntimeException {
    private static final long serialVersionUID = 1;

    @SuppressWarnings("serial") // The JDK's immutable lists are serializable.
    private final List<String> problems;

    /**
     * Creates the exception.
     *
     * @param problems at least one problem, each in the form {@code name: value (expected: rule)}
     */
    public ConfigException(List<String> problems) {
        super(String.join(System.lineSeparator(), problems));
        this.problems = List.copyOf(problems);
    }

    /** Returns the problems, each in the form {@code name: value (expected: rule)}. */
    public List<String> problems() {
        return problems;
    }
}
