package io.shareddb.launcher.admin;

import io.shareddb.launcher.terminal.CommandException;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Output;
import picocli.CommandLine.Option;

/** Asks for confirmation before a destructive change. */
final class Confirmation {
    @Option(names = "--yes", order = 82, description = "Do not ask for confirmation. Required without a terminal.")
    private boolean yes;

    /**
     * Prompts the user to confirm the change, unless {@code --yes} was given.
     *
     * @param consequence a full sentence that describes the effect of the change
     * @throws CommandException if the user declines or there is no terminal
     */
    void require(Output output, String consequence) {
        if (yes) {
            return;
        }
        String input = output.terminal()
                .prompt(consequence + " Type yes to continue: ")
                .orElseThrow(() -> new CommandException(
                        ExitCodes.USAGE,
                        consequence + " Nothing was changed. Add --yes to confirm without a terminal."));
        if (!input.strip().equalsIgnoreCase("yes")) {
            throw new CommandException(ExitCodes.REFUSED, "the change was not confirmed, so nothing was changed");
        }
    }
}
