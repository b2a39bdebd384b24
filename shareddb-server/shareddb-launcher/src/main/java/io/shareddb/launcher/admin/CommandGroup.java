package io.shareddb.launcher.admin;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A group of subcommands, such as {@code node}. Prints its help if no subcommand is given. */
@Command
public final class CommandGroup implements Runnable {
    @Spec
    private CommandSpec spec;

    private CommandGroup() {}

    /** Returns a group whose help lists {@code subcommands} in the given order. */
    public static CommandLine of(String name, String summary, Object... subcommands) {
        CommandLine group = new CommandLine(new CommandGroup());
        group.getCommandSpec().name(name).usageMessage().description(summary);
        for (Object subcommand : subcommands) {
            group.addSubcommand(subcommand);
        }
        return group;
    }

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }
}
