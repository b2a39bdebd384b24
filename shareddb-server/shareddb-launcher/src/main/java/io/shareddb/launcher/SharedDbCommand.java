package io.shareddb.launcher;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The top-level command, which prints its help. {@link Main} adds the subcommands. */
@Command(
        name = "shareddb",
        versionProvider = VersionCommand.class,
        description = "Shared DB runs several MariaDB or MySQL servers as one replicated database.",
        footerHeading = "%n",
        footer = {
            "Run 'shareddb up' to try a cluster on this machine.",
            "Run 'shareddb COMMAND --help' for the options and exit codes of a command."
        })
final class SharedDbCommand implements Runnable {
    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            description = "Print the version.")
    private boolean unusedVersion;

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }
}
