package io.shareddb.api.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * What a change would do, and what stands against it: the answer to {@code ?dryRun=true}.
 *
 * @param allowed whether it would be tried
 * @param checks what is so now
 */
public record Preview(boolean allowed, List<Check> checks) {
    /**
     * One finding.
     *
     * @param level {@code ok}, {@code warn}, or {@code error} for what stands against it
     */
    public record Check(String level, String text) {}

    /** Ends the request if something stands against the change. */
    public void require() {
        if (!allowed) {
            throw new ProblemException(Problem.conflict(checks.stream()
                    .filter(check -> check.level().equals("error"))
                    .map(Check::text)
                    .collect(Collectors.joining(" "))));
        }
    }

    /** Collects checks. One thread. */
    public static final class Builder {
        private final List<Check> checks = new ArrayList<>();

        public Builder ok(String text) {
            checks.add(new Check("ok", text));
            return this;
        }

        public Builder warn(String text) {
            checks.add(new Check("warn", text));
            return this;
        }

        public Builder error(String text) {
            checks.add(new Check("error", text));
            return this;
        }

        public Preview build() {
            return new Preview(checks.stream().noneMatch(check -> check.level().equals("error")), List.copyOf(checks));
        }
    }
}
