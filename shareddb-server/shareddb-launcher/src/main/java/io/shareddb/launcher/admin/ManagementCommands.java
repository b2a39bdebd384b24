package io.shareddb.launcher.admin;

import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Terminal;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Registers the commands of this package. */
public final class ManagementCommands {
    private ManagementCommands() {}

    /**
     * Adds the commands to {@code shareddb}.
     *
     * @param recover the last subcommand of {@code cluster}, which works on local files instead of the API
     */
    public static void addTo(CommandLine shareddb, CommandLine recover) {
        List.of(
                        new ClusterCommands.Status(),
                        // SQL may begin with a comment, which looks like an option.
                        new CommandLine(new QueryCommand()).setUnmatchedOptionsArePositionalParams(true),
                        ClusterCommands.group(recover),
                        NodeCommands.group(),
                        SettingCommands.group(),
                        EngineSettingCommands.group(),
                        OperationCommands.group(),
                        ActivityCommands.eventGroup(),
                        ActivityCommands.sessionGroup(),
                        ActivityCommands.statementGroup(),
                        TransactionCommands.group(),
                        TransactionCommands.changeGroup(),
                        BranchCommands.group(),
                        BackupCommands.group(),
                        AccessCommands.auditGroup(),
                        AccessCommands.secretGroup(),
                        AccessCommands.tokenGroup(),
                        new SupportBundleCommand(),
                        new CompletionCommand())
                .forEach(shareddb::addSubcommand);
        shareddb.setCaseInsensitiveEnumValuesAllowed(true);
    }

    @Command(
            name = "completion",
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
