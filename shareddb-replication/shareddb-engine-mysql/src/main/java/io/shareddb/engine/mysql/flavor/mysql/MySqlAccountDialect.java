package io.shareddb.engine.mysql.flavor.mysql;

import io.shareddb.engine.mysql.flavor.AccountDialect;
import java.util.Optional;

/** The MySQL-specific handling of accounts. In MySQL, roles are accounts too. */
final class MySqlAccountDialect implements AccountDialect {
    @Override
    public Optional<String> showHashesStatement() {
        return Optional.of("SET SESSION print_identified_with_as_hex=1");
    }

    @Override
    public Optional<String> trustProxyStatement() {
        return Optional.empty();
    }
}
