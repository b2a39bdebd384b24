package io.shareddb.server.sessions;

import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The steps of one generated session.
 *
 * @param node 0 for the node that leads at the start, otherwise 1 or 2
 * @param racing whether the steps after the fault begin while it happens, instead of after the recovery
 * @param kinds the kinds of state that the steps may use
 */
record Script(int node, boolean replay, boolean racing, Set<String> kinds, List<Step> before, List<Step> after) {
    record Step(String text, boolean prepared) {
        @Override
        public String toString() {
            return prepared ? text + "  -- prepared" : text;
        }
    }

    List<Step> steps() {
        return Stream.concat(before.stream(), after.stream()).toList();
    }

    int size() {
        return before.size() + after.size();
    }

    /** Returns a script with only the steps whose index passes {@code kept}. */
    Script keeping(IntPredicate kept) {
        return new Script(
                node, replay, racing, kinds, select(0, before.size(), kept), select(before.size(), size(), kept));
    }

    private List<Step> select(int from, int to, IntPredicate kept) {
        return IntStream.range(from, to).filter(kept).mapToObj(steps()::get).toList();
    }
}
