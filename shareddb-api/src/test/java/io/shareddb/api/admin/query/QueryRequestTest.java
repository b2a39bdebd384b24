package io.shareddb.api.admin.query;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.Scope;
import io.shareddb.engine.mysql.query.MySqlDialect;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class QueryRequestTest {
    /** An account has one of these scopes while no leader confirms its login. */
    @ParameterizedTest
    @EnumSource(names = {"ACCOUNT", "READ"})
    void writeNeedsTheWriteScope(Scope scope) {
        Caller caller = new Caller("app", scope, "127.0.0.1", new Caller.Login("app", "secret"));
        InputStream body = new ByteArrayInputStream("{\"sql\":\"DO 1\",\"write\":true}".getBytes(UTF_8));

        assertThatThrownBy(() -> QueryRequest.of(caller, body, 1, new MySqlDialect()))
                .hasMessageContaining("app has read-only access");
    }
}
