package io.shareddb.launcher;

import static io.shareddb.launcher.GeneratedPage.code;

import io.shareddb.engine.spi.EngineProvider;
import io.shareddb.node.config.Setting;
import io.shareddb.node.config.internal.SettingSources;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Generates {@code docs/reference/settings.md} from {@link Setting}. */
class SettingsReferenceTest {
    @Test
    void referenceMatchesTheSettings() throws IOException {
        String groups = Arrays.stream(Setting.Group.values())
                .map(SettingsReferenceTest::section)
                .collect(Collectors.joining());

        GeneratedPage.verify("settings.md", getClass(), Map.of("settings", groups));
    }

    private static String section(Setting.Group group) {
        List<List<String>> rows = Arrays.stream(Setting.values())
                .filter(setting -> setting.group() == group)
                // The row of a setting already names its file form.
                .filter(setting -> Arrays.stream(Setting.values())
                        .noneMatch(other -> setting.name().equals(other.name() + "_FILE")))
                .map(setting -> List.of(
                        code(setting.name()),
                        codeList(List.of(setting.defaultText().split(",", -1))),
                        description(setting)))
                .toList();
        return "## " + group.title() + "\n\n" + GeneratedPage.table(List.of("Setting", "Default", "Description"), rows);
    }

    private static String description(Setting setting) {
        List<String> parts = new ArrayList<>(List.of(GeneratedPage.markdown(setting.description())));
        SettingSources.differingDefaults(setting, EngineProvider.all())
                .forEach((family, text) -> parts.add("Default for " + code(family) + ": " + code(text) + "."));
        if (!setting.choices().isEmpty()) {
            parts.add("Values: " + codeList(setting.choices()) + ".");
        }
        if (!setting.aliases().isEmpty()) {
            parts.add("Alias: " + codeList(setting.aliases()) + ".");
        }
        Setting.ofVariable(setting.name() + "_FILE")
                .ifPresent(file -> parts.add("File form: " + code(file.name()) + "."));
        if (setting.isSecret()) {
            parts.add("**Secret.**");
        }
        if (setting.isChangeable()) {
            parts.add("**Live.**");
        }
        return String.join(" ", parts);
    }

    private static String codeList(List<String> values) {
        return values.stream().map(GeneratedPage::code).collect(Collectors.joining(", "));
    }
}
