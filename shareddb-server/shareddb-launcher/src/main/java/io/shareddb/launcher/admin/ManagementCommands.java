package io.shareddb.launcher.admin;

import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Terminal;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Lists the commands of this package. */
public final class ManagementCommands {
    /** The only command that needs all other commands. */
    public static final String COMPLETION = "completion";

    private ManagementCommands() {}

    /**
     * Returns the factories of the commands by their names, in the order of the help.
     *
     * @param recover the last subcommand of {@code cluster}, which works on local files instead of the API
     */
    public static Map<String, Supplier<Object>> factories(Supplier<CommandLine> recover) {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("status", ClusterCommands.Status::new);
        // SQL may begin with a comment, which looks like an option.
        commands.put("query", () -> new CommandLine(new QueryCommand()).setUnmatchedOptionsArePositionalParams(true));
        commands.put("cluster", () -> ClusterCommands.group(recover.get()));
        commands.put("node", NodeCommands::group);
        commands.put("setting", SettingCommands::group);
        commands.put("engine-setting", EngineSettingCommands::group);
        commands.put("operation", OperationCommands::group);
        commands.put("event", ActivityCommands::eventGroup);
        commands.put("session", ActivityCommands::sessionGroup);
        commands.put("statement", ActivityCommands::statementGroup);
        commands.put("transaction", TransactionCommands::group);
        commands.put("change", TransactionCommands::changeGroup);
        commands.put("branch", BranchCommands::group);
        commands.put("backup", BackupCommands::group);
        commands.put("audit", AccessCommands::auditGroup);
        commands.put("secret", AccessCommands::secretGroup);
        commands.put("token", AccessCommands::tokenGroup);
        commands.put("support-bundle", SupportBundleCommand::new);
        commands.put(COMPLETION, CompletionCommand::new);
        return commands;
    }

    @Command(
            name = COMPLETION,
            description = {
                "Print a completion script for bash and zsh.",
                "To enable completion in the current shell, run 'source <(shareddb completion)'."
            },
            exitCodeList = {ExitCodes.Help.OK})
    static final class CompletionCommand implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @Override
        public Integer call() {
            CommandLine shareddb = spec.root().commandLine();
            Terminal.of(spec).print(AutoComplete.bash(shareddb.getCommandName(), shareddb));
            return ExitCodes.OK;
        }
    }
}
