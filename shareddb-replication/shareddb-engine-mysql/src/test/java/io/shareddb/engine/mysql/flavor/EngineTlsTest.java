package io.shareddb.engine.mysql.flavor;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EngineTlsTest {
    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.2", "::1", "10.1.2.3", "172.31.0.1", "192.168.0.9", "100.127.0.1", "fd12::1"})
    void privateAddressMayLackTls(String host) {
        assertThat(EngineTls.sslMode(host)).isEqualTo("PREFERRED");
    }

    @ParameterizedTest
    @ValueSource(strings = {"203.0.113.7", "172.32.0.1", "100.128.0.1", "2001:db8::1"})
    void otherAddressNeedsTls(String host) {
        assertThat(EngineTls.sslMode(host)).isEqualTo("REQUIRED");
    }
}
