package io.shareddb.launcher;

import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Terminal;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code shareddb version}. */
@Command(
        name = "version",
        description = "Print the versions of Shared DB and Java.",
        exitCodeList = {ExitCodes.Help.OK})
final class VersionCommand implements Callable<Integer>, IVersionProvider {
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        Terminal terminal = Terminal.of(spec);
        for (String line : getVersion()) {
            terminal.print(line);
        }
        return ExitCodes.OK;
    }

    @Override
    public String[] getVersion() {
        String version = Optional.ofNullable(VersionCommand.class.getPackage().getImplementationVersion())
                .orElse("(not packaged)");
        return new String[] {
            "Shared DB " + version,
            "Java " + Runtime.version() + " on " + System.getProperty("os.name") + " " + System.getProperty("os.arch")
        };
    }
}
