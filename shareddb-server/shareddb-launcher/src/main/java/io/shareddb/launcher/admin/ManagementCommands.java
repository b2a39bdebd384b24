package io.shareddb.launcher.admin;

import java.util.List;
import picocli.CommandLine;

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
                        new StatusCommand(),
                        // SQL may begin with a comment, which looks like an option.
                        new CommandLine(new QueryCommand()).setUnmatchedOptionsArePositionalParams(true),
                        ClusterCommands.group(recover),
                        NodeCommands.group(),
                        SettingCommands.group(),
                        OperationCommands.group(),
                        CommandGroup.of("event", "List the events of the cluster.", new EventsCommand()),
                        SessionCommands.group(),
                        CommandGroup.of(
                                "statement", "Find the statements that take the most time.", new StatementsCommand()),
                        TransactionCommands.group(),
                        CommandGroup.of("change", "Read the change stream.", new ChangeStreamCommand()),
                        BranchCommands.group(),
                        BackupCommands.group(),
                        AuditCommands.group(),
                        SecretCommands.group(),
                        TokenCommands.group(),
                        new SupportBundleCommand(),
                        new CompletionCommand())
                .forEach(shareddb::addSubcommand);
    }
}
