package io.shareddb.proxy.mysql.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.proxy.mysql.auth.ClientCapabilities.Handling;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ClientCapabilitiesTest {
    @ParameterizedTest
    @EnumSource
    void capabilityIsOfferedAndForwardedAccordingToItsHandling(Capability capability) {
        Handling handling = ClientCapabilities.handlingOf(capability);
        assertThat(ClientCapabilities.offered(true).has(capability))
                .isEqualTo(handling != Handling.NOT_OFFERED && handling != Handling.MYSQL);
        assertThat(ClientCapabilities.offered(false).has(capability))
                .isEqualTo(handling != Handling.NOT_OFFERED && handling != Handling.MARIADB);
        boolean requiredByProxy = switch (capability) {
            case DEPRECATE_EOF, SESSION_TRACK, PLUGIN_AUTH, PLUGIN_AUTH_LENENC_CLIENT_DATA, SECURE_CONNECTION -> true;
            default -> false;
        };
        assertThat(ClientCapabilities.forBackend(Capabilities.NONE).has(capability))
                .isEqualTo(requiredByProxy);
        assertThat(ClientCapabilities.forBackend(Capabilities.of(capability)).has(capability))
                .isEqualTo(requiredByProxy || handling != Handling.PROXY_ONLY);
    }
}
