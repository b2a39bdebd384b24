package io.shareddb.launcher.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.launcher.terminal.CommandException;
import io.shareddb.launcher.terminal.ExitCodes;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChangeCommandTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "no", "y", "yes?"})
    void anyOtherAnswerDeclines(String answer) {
        assertThatThrownBy(() -> ChangeCommand.requireYes(answer))
                .isInstanceOfSatisfying(
                        CommandException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCodes.REFUSED));
    }

    @ParameterizedTest
    @ValueSource(strings = {"yes", " YES "})
    void yesConfirms(String answer) {
        assertThatCode(() -> ChangeCommand.requireYes(answer)).doesNotThrowAnyException();
    }
}
