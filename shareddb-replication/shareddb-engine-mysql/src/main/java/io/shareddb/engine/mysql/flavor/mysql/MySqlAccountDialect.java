package io.shareddb.engine.mysql.flavor.mysql;

import io.shareddb.engine.mysql.flavor.AccountDialect;
import java.util.Optional;

/** Accounts of MySQL; roles are accounts there. */
final class MySqlAccountDialect implements AccountDialect {
    @Override
    public Optional<String> showHashes() {
        return Optional.of("SET SESSION print_identified_with_as_hex=1");
    }

    @Override
    public Optional<String> trust() {
        return Optional.empty();
    }
}
