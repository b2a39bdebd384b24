package io.shareddb.launcher;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Applies a common layout to the help of all commands, and groups the top-level commands into sections. */
final class HelpLayout {
    /** The sections of the top-level help and of the reference. */
    static final List<Section> SECTIONS = List.of(
            new Section("Run nodes", List.of("up", "server")),
            new Section(
                    "Manage the cluster",
                    List.of("status", "cluster", "node", "setting", "engine-setting", "operation", "event")),
            new Section(
                    "Work with data",
                    List.of("query", "session", "statement", "transaction", "change", "branch", "backup", "import")),
            new Section("Control access", List.of("account", "token", "secret", "audit")),
            new Section("Other commands", List.of("support-bundle", "completion", "version")));

    /** The position of {@code --help}: after the options of a command, and before the connection options. */
    private static final int HELP_ORDER = 99;

    /** A heading with the names of its commands. */
    record Section(String title, List<String> commands) {}

    private HelpLayout() {}

    static void apply(CommandLine shareddb) {
        applyToTree(shareddb);
        shareddb.getCommandSpec().usageMessage().commandListHeading("");
        shareddb.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, HelpLayout::renderSections);
    }

    private static void applyToTree(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        if (spec.findOption("--help") == null) {
            spec.addOption(OptionSpec.builder("-h", "--help")
                    .usageHelp(true)
                    .order(HELP_ORDER)
                    .description("Show this help.")
                    .build());
        }
        spec.usageMessage()
                .abbreviateSynopsis(true)
                .sortOptions(false)
                .synopsisSubcommandLabel("COMMAND")
                .descriptionHeading("%n")
                .parameterListHeading("%nArguments:%n")
                .optionListHeading("%nOptions:%n")
                .commandListHeading("%nCommands:%n");
        if (!spec.usageMessage().exitCodeList().isEmpty()) {
            spec.usageMessage().exitCodeListHeading("%nExit codes:%n");
        }
        command.getSubcommands().values().forEach(HelpLayout::applyToTree);
    }

    private static String renderSections(Help help) {
        StringBuilder text = new StringBuilder();
        for (Section section : SECTIONS) {
            text.append(String.format(Locale.ROOT, "%n%s:%n", section.title()));
            for (String name : section.commands()) {
                CommandLine command =
                        Objects.requireNonNull(help.commandSpec().subcommands().get(name), name);
                String summary = command.getCommandSpec().usageMessage().description()[0];
                text.append(String.format(Locale.ROOT, "  %-16s%s%n", name, summary));
            }
        }
        return text.toString();
    }
}
