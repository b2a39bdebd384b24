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

    /** Returns a group whose help lists {@code verbs} in the given order. */
    public static CommandLine of(String noun, String summary, Object... verbs) {
        CommandLine group = new CommandLine(new CommandGroup());
        group.getCommandSpec().name(noun).usageMessage().description(summary);
        for (Object verb : verbs) {
            group.addSubcommand(verb);
        }
        return group;
    }

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }
}
