package io.shareddb.engine.mysql;

import com.mysql.cj.conf.PropertySet;
import com.mysql.cj.protocol.StandardSocketFactory;
import io.shareddb.log.io.SilenceLimit;
import java.io.Closeable;
import java.io.IOException;

/**
 * Creates Connector/J's sockets with a {@link SilenceLimit}. A statement may take hours, so a read timeout cannot
 * detect that an external engine's machine is gone. The class is public only because the driver instantiates it.
 */
public final class EngineSocketFactory extends StandardSocketFactory {
    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals") // The driver's interface declares this signature.
    public <T extends Closeable> T connect(String host, int port, PropertySet properties, int loginTimeout)
            throws IOException {
        T socket = super.connect(host, port, properties, loginTimeout);
        SilenceLimit.LONG_WORK.applyTo(rawSocket);
        return socket;
    }
}
