package io.shareddb.server.launcher.management;

import java.util.List;
import picocli.CommandLine;

/** The commands of this package, in the order of the help. Stateless. */
public final class ManagementCommands {
    private ManagementCommands() {}

    /** Makes them commands of {@code shareddb}. */
    public static void addTo(CommandLine shareddb) {
        List.of(
                        new StatusCommand(),
                        new NodesCommand(),
                        new SwitchoverCommand(),
                        new SwitchoverCommand.Transfer(),
                        new DrainCommand(),
                        new ResumeCommand(),
                        new AddCommand(),
                        new RemoveCommand(),
                        new ReseedCommand(),
                        new CheckCommand(),
                        new OperationsCommand(),
                        new CancelCommand(),
                        new ConfigCommand(),
                        new CommandLine(new QueryCommand())
                                .setUnmatchedOptionsArePositionalParams(true), // SQL may begin with a comment
                        new SessionsCommand(),
                        new KillCommand(),
                        new StatementsCommand(),
                        new LogCommand(),
                        new RevertCommand(),
                        new BackupCommand(),
                        new RestoreCommand(),
                        new BranchCommand(),
                        new ChangesCommand(),
                        new EventsCommand(),
                        new AuditCommand(),
                        new SecretCommand(),
                        new TokenCommand(),
                        new SupportBundleCommand(),
                        new CompletionCommand())
                .forEach(shareddb::addSubcommand);
    }
}
