package io.shareddb.launcher.admin;

import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Terminal;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code shareddb completion}. */
@Command(
        name = "completion",
        description = {
            "Print a completion script for bash and zsh.",
            "To enable completion in the current shell, run 'source <(shareddb completion)'."
        },
        exitCodeList = {ExitCodes.Help.OK})
final class CompletionCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        CommandLine shareddb = spec.root().commandLine();
        Terminal.of(spec).print(AutoComplete.bash(shareddb.getCommandName(), shareddb));
        return ExitCodes.OK;
    }
}
