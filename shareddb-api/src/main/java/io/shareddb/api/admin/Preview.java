package io.shareddb.api.admin;

import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The effects of a change and any obstacles to it, as returned for {@code ?dryRun=true}.
 *
 * @param allowed whether the change would be attempted
 * @param checks the findings, based on the current state
 */
public record Preview(boolean allowed, List<Check> checks) {
    /**
     * One finding of a preview.
     *
     * @param level {@code ok}, {@code warn}, or {@code error} if the finding prevents the change
     */
    public record Check(String level, String text) {}

    /**
     * Verifies that the change is allowed.
     *
     * @throws ProblemException with status 409 if a check prevents the change
     */
    public void requireAllowed() {
        if (!allowed) {
            throw new ProblemException(Problem.conflict(checks.stream()
                    .filter(check -> check.level().equals("error"))
                    .map(Check::text)
                    .collect(Collectors.joining(" "))));
        }
    }

    /** Collects the checks of a preview. Not thread-safe. */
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
