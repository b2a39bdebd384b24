package io.shareddb.launcher;

import io.shareddb.engine.spi.EngineProvider;
import io.shareddb.node.config.Setting;
import io.shareddb.node.config.internal.SettingSources;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * Exposes the settings as command-line options. Secrets have no option, because every user of the machine can see a
 * command line.
 */
final class SettingOptions {
    private SettingOptions() {}

    /** Adds an option for each setting. If {@code hidden} is true, the command's help omits these options. */
    static void addTo(CommandSpec command, boolean hidden) {
        List<EngineProvider> families = hidden ? List.of() : EngineProvider.all();
        for (Setting setting : Setting.values()) {
            if (!setting.isSecret()) {
                String choices =
                        setting.choices().isEmpty() ? "" : " Values: " + String.join(", ", setting.choices()) + ".";
                command.addOption(OptionSpec.builder(setting.flag())
                        .paramLabel("VALUE")
                        .type(String.class)
                        .hidden(hidden)
                        .description(setting.description() + choices + describeDefaults(setting, families))
                        .build());
            }
        }
    }

    private static String describeDefaults(Setting setting, List<EngineProvider> families) {
        StringBuilder text =
                new StringBuilder(setting.defaultText().isEmpty() ? "" : " Default: " + setting.defaultText() + ".");
        SettingSources.differingDefaults(setting, families)
                .forEach((family, value) -> text.append(" Default for " + family + ": " + value + "."));
        return text.toString();
    }

    static Map<Setting, String> specifiedValues(ParseResult parsed) {
        Map<Setting, String> values = new EnumMap<>(Setting.class);
        for (Setting setting : Setting.values()) {
            if (!setting.isSecret()) {
                String value = parsed.matchedOptionValue(setting.flag(), (String) null);
                if (value != null) {
                    values.put(setting, value);
                }
            }
        }
        return values;
    }
}
