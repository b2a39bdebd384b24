package io.shareddb.launcher;

import io.shareddb.node.config.Setting;
import java.util.EnumMap;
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
        for (Setting setting : Setting.values()) {
            if (!setting.isSecret()) {
                String choices =
                        setting.choices().isEmpty() ? "" : " Values: " + String.join(", ", setting.choices()) + ".";
                String defaultText = setting.defaultText().isEmpty() ? "" : " Default: " + setting.defaultText() + ".";
                command.addOption(OptionSpec.builder(setting.flag())
                        .paramLabel("VALUE")
                        .type(String.class)
                        .hidden(hidden)
                        .description(setting.description() + choices + defaultText)
                        .build());
            }
        }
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
