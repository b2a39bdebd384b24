package io.shareddb.engine.mysql.external;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.mysql.flavor.DataSourceFactory;
import io.shareddb.engine.spi.EngineOwner;
import io.shareddb.engine.spi.ExistingData;
import java.util.List;

/**
 * The address of an external engine, and the node that claims it.
 *
 * @param host an address or a name
 * @param port the TCP port
 * @param bootstrapAccount an account with all privileges, which creates the operator's own account
 * @param passwordFile stores the password of the operator's own account
 * @param owner the node that claims the engine
 * @param existingData the treatment of data that the engine already holds
 * @param connections opens connections to the engine
 * @param dialects one dialect for each supported flavor
 */
public record ExternalEngineConfig(
        String host,
        int port,
        Credentials bootstrapAccount,
        OperatorPasswordFile passwordFile,
        EngineOwner owner,
        ExistingData existingData,

        DataSourceFactory connections,
        List<ExternalDialect> dialects) {
    /** Returns the address for messages. */
    String address() {
        return host + ":" + port;
    }
}
