package io.shareddb.proxy.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.proxy.core.SwitchoverHold.Kind;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SwitchoverHoldTest {
    private final SwitchoverHold hold = new SwitchoverHold();

    private static RoleView role(boolean writable, boolean switching) {
        return new RoleView(NodeState.LEADING, "", 1, Optional.empty(), writable, true, switching);
    }

    @ParameterizedTest
    @CsvSource({
        "CONTINUATION, false, false, false",
        "BRIEF,        true,  false, false",
        "OPENING,      true,  true,  false",
        "LENGTHY,      true,  true,  true"
    })
    void kindDecidesWhichAdmissionEndsTheHold(Kind kind, boolean atFirst, boolean afterPlain, boolean afterNested) {
        RoleView switching = role(true, true);
        assertThat(hold.blocks(switching, () -> kind)).isEqualTo(atFirst);
        hold.admit(kind, false);
        assertThat(hold.blocks(switching, () -> kind)).isEqualTo(afterPlain);
        hold.admit(kind, true);
        assertThat(hold.blocks(switching, () -> kind)).isEqualTo(afterNested);
    }

    @Test
    void onlyAWritableNodeThatSwitchesOverHoldsCommands() {
        assertThat(hold.blocks(role(true, false), () -> Kind.LENGTHY)).isFalse();
        assertThat(hold.blocks(role(false, true), () -> Kind.LENGTHY)).isFalse();
    }
}
