package io.shareddb.engine.mysql.flavor.mariadb;

import io.shareddb.engine.mysql.flavor.AccountDialect;
import java.util.Optional;

/** The account dialect of MariaDB. */
final class MariaDbAccountDialect implements AccountDialect {
    @Override
    public Optional<String> showHashesStatement() {
        return Optional.empty();
    }

    @Override
    public Optional<String> trustProxyStatement() {
        return Optional.of("SET GLOBAL proxy_protocol_networks = (SELECT IF(known = '*' OR FIND_IN_SET(address, known),"
                + " known, CONCAT_WS(',', NULLIF(known, ''), address))"
                + " FROM (SELECT REPLACE(@@GLOBAL.proxy_protocol_networks, ' ', '') AS known, ? AS"
                + " address) AS networks)");
    }
}
