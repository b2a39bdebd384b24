package io.shareddb.launcher;

import static io.shareddb.launcher.GeneratedPage.code;
import static io.shareddb.launcher.GeneratedPage.markdown;
import static io.shareddb.launcher.GeneratedPage.table;

import io.shareddb.node.config.Setting;
import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates {@code docs/reference/cli.md} from the command definitions. */
class CliReferenceTest {
    private static final Set<String> SETTING_FLAGS =
            Arrays.stream(Setting.values()).map(Setting::flag).collect(Collectors.toSet());

    /** The page describes these options of a change once, and otherwise names them only in the synopsis. */
    private static final List<String> CHANGE_FLAGS = List.of("--dry-run", "--wait", "--yes");

    private final CommandLine shareddb = Main.commandLine();

    @Test
    void referenceMatchesTheCommands() throws IOException {
        List<ArgSpec> common = command("status").getCommandSpec().args().stream()
                .filter(CliReferenceTest::isCommon)
                .toList();

        GeneratedPage.verify(
                "cli.md",
                getClass(),
                Map.of(
                        "common options", argumentList(common),
                        "exit codes", exitCodes(),
                        "overview", overview(),
                        "commands", sections()));
    }

    private CommandLine command(String name) {
        return Objects.requireNonNull(shareddb.getSubcommands().get(name));
    }

    /** Returns the executable commands of {@code section}, without the command groups. */
    private Stream<CommandSpec> commands(HelpLayout.Section section) {
        return section.commands().stream()
                .flatMap(name -> CommandLineTest.commandTree(command(name)))
                .filter(command -> command.getSubcommands().isEmpty())
                .map(CommandLine::getCommandSpec);
    }

    private Stream<CommandSpec> commands() {
        return HelpLayout.SECTIONS.stream().flatMap(this::commands);
    }

    private static String name(CommandSpec command) {
        return command.qualifiedName().substring("shareddb ".length());
    }

    private String exitCodes() {
        return table(
                List.of("Code", "Meaning"),
                commands()
                        .flatMap(command -> command.usageMessage().exitCodeList().entrySet().stream())
                        .map(entry -> List.of(entry.getKey(), entry.getValue()))
                        .distinct()
                        .sorted(Comparator.comparingInt(
                                row -> Integer.parseInt(row.get(0).replaceFirst(",.*", ""))))
                        .toList());
    }

    private String overview() {
        return HelpLayout.SECTIONS.stream()
                .map(section -> "- " + section.title() + ": "
                        + commands(section).map(CliReferenceTest::link).collect(Collectors.joining(", ")))
                .collect(Collectors.joining("\n"));
    }

    private static String link(CommandSpec command) {
        return "[" + code(name(command)) + "](#" + name(command).replace(' ', '-') + ")";
    }

    private String sections() {
        StringBuilder text = new StringBuilder();
        for (HelpLayout.Section section : HelpLayout.SECTIONS) {
            text.append("## ").append(section.title()).append("\n\n");
            commands(section).forEach(command -> text.append(describe(command)));
        }
        return text.toString();
    }

    private String describe(CommandSpec command) {
        StringBuilder text =
                new StringBuilder("### " + name(command) + "\n\n```text\n" + command.qualifiedName() + " [OPTIONS]");
        command.options().stream()
                .filter(this::isChangeOption)
                .sorted(Comparator.comparing(OptionSpec::longestName))
                .forEach(option -> text.append(" [").append(label(option)).append(']'));
        command.positionalParameters().forEach(parameter -> text.append(' ').append(label(parameter)));
        text.append("\n```\n\n");
        for (String paragraph : command.usageMessage().description()) {
            text.append(markdown(paragraph)).append("\n\n");
        }
        boolean hasSettings = command.findOption(Setting.DATA_DIR.flag()) != null;
        if (hasSettings) {
            text.append("Every [setting](settings.md) except the secrets is also an option of this command.\n\n");
        }
        text.append(argumentList(Stream.<ArgSpec>concat(
                        command.positionalParameters().stream(),
                        command.options().stream()
                                .filter(option -> !option.usageHelp() && !isCommon(option) && !isChangeOption(option))
                                .filter(option -> !hasSettings || !SETTING_FLAGS.contains(option.longestName()))
                                .sorted(Comparator.comparingInt(OptionSpec::order)))
                .toList()));
        String[] examples = command.usageMessage().footer();
        if (examples.length > 0) {
            text.append("```sh\n")
                    .append(String.join("\n", examples).stripIndent())
                    .append("\n```\n\n");
        }
        return text.toString();
    }

    /**
     * Returns whether {@code argument} is {@code --output} or a connection option. The connection options are the only
     * option group.
     */
    private static boolean isCommon(ArgSpec argument) {
        return argument.group() != null
                || (argument instanceof OptionSpec option
                        && option.longestName().equals("--output"));
    }

    /** Returns whether {@code option} has its usual meaning, which is the one that it has in a restore. */
    private boolean isChangeOption(OptionSpec option) {
        CommandSpec restore = Objects.requireNonNull(
                        command("cluster").getSubcommands().get("restore"))
                .getCommandSpec();
        return CHANGE_FLAGS.contains(option.longestName())
                && description(option).equals(description(restore.findOption(option.longestName())));
    }

    private static String argumentList(List<ArgSpec> arguments) {
        return arguments.isEmpty()
                ? ""
                : arguments.stream()
                        .map(argument -> "- " + code(label(argument)) + ": " + description(argument))
                        .collect(Collectors.joining("\n", "", "\n\n"));
    }

    private static String label(ArgSpec argument) {
        if (argument instanceof OptionSpec option) {
            String names = String.join(", ", option.names());
            if (option.arity().max() == 0) {
                return names;
            }
            return names + (option.arity().min() == 0 ? "[=" + option.paramLabel() + "]" : " " + option.paramLabel());
        }
        String label = argument.paramLabel() + (argument.isMultiValue() ? "..." : "");
        return argument.arity().min() == 0 ? "[" + label + "]" : label;
    }

    private static String description(ArgSpec argument) {
        String text = markdown(String.join(" ", argument.description()));
        if (argument.showDefaultValue() == Visibility.ALWAYS) {
            return text + " Default: " + code(argument.defaultValue()) + ".";
        }
        return argument.isOption() && argument.required() ? text + " Required." : text;
    }
}
