package io.shareddb.server.sessions;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Builds scripts from templates. Each script mixes only a few kinds of state, because a session with every kind would
 * always end at the fault (Groce and others, "Swarm Testing", 2012). Not thread-safe.
 *
 * <pre>
 * [KIND]      starts the templates of a kind of state; every script also uses those of [COMMON]
 * a &gt;&gt; b      consecutive steps, which the fault may separate
 * a; b        several statements in one step
 * \name       a protocol command, which the family defines
 * {n}         a multiple of 100 that grows with each template, for keys that do not depend on rolled-back inserts
 * {sandbox}   the name of the session's database or schema
 * {session}   a name that is unique to the connection
 * </pre>
 */
final class ScriptGenerator {
    private static final String COMMON = "COMMON";
    private static final int STEPS = 40;
    private static final int MAX_KINDS = 4;

    private final Map<String, List<String>> templates = new TreeMap<>();
    private final List<String> common;
    private final List<String> allKinds;
    private final List<String> survivingKinds;
    private final Random random;

    ScriptGenerator(SessionFamily family, Random random) throws IOException {
        this.random = random;
        List<String> section = new ArrayList<>();
        for (String line : family.templates()) {
            if (line.startsWith("[")) {
                section = templates.computeIfAbsent(line.substring(1, line.length() - 1), kind -> new ArrayList<>());
            } else if (!line.isBlank() && !line.startsWith("--")) {
                section.add(line);
            }
        }
        common = Objects.requireNonNull(templates.remove(COMMON));
        assertThat(templates.keySet()).as("kinds with templates").hasSameElementsAs(family.stateKinds());
        templates.values().removeIf(List::isEmpty);
        allKinds = List.copyOf(templates.keySet());
        survivingKinds = allKinds.stream()
                .filter(kind -> !family.mayEndInSwitchover(kind))
                .toList();
    }

    Script next() {
        List<String> choice = random.nextBoolean() ? allKinds : survivingKinds;
        List<String> kinds = Stream.generate(() -> pick(choice))
                .limit(1L + random.nextInt(MAX_KINDS))
                .toList();
        List<Script.Step> steps = new ArrayList<>();
        for (int n = 100; steps.size() < STEPS; n += 100) {
            String template =
                    pick(random.nextInt(3) == 0 ? common : Objects.requireNonNull(templates.get(pick(kinds))));
            for (String text : template.replace("{n}", Integer.toString(n)).split(" >> ", -1)) {
                steps.add(new Script.Step(
                        text, random.nextInt(4) == 0 && !text.contains("; ") && !text.startsWith("\\")));
            }
        }
        int fault = 1 + random.nextInt(1 + random.nextInt(STEPS - 1));
        return new Script(
                random.nextInt(5) == 0 ? 0 : 1 + random.nextInt(2),
                random.nextBoolean(),
                random.nextBoolean(),
                Set.copyOf(kinds),
                List.copyOf(steps.subList(0, fault)),
                List.copyOf(steps.subList(fault, steps.size())));
    }

    private String pick(List<String> values) {
        return values.get(random.nextInt(values.size()));
    }
}
