package io.shareddb.api.http;

import io.undertow.protocols.ssl.UndertowXnioSsl;
import io.undertow.server.protocol.http.HttpOpenListener;
import io.undertow.util.ImmediatePooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.xnio.ChannelListener;
import org.xnio.IoUtils;
import org.xnio.OptionMap;
import org.xnio.StreamConnection;
import org.xnio.XnioExecutor;
import org.xnio.conduits.ConduitStreamSourceChannel;
import org.xnio.conduits.PushBackStreamSourceConduit;

/** Passes each connection to {@code http}, with TLS if its first byte starts a TLS handshake. Thread-safe. */
record TlsDetector(HttpOpenListener http, UndertowXnioSsl tls, Duration timeout)
        implements ChannelListener<StreamConnection> {
    private static final byte HANDSHAKE_RECORD = 22; // RFC 8446, section 5.1

    @Override
    public void handleEvent(StreamConnection connection) {
        XnioExecutor.Key timeoutTask = connection
                .getIoThread()
                .executeAfter(() -> IoUtils.safeClose(connection), timeout.toMillis(), TimeUnit.MILLISECONDS);
        connection.getSourceChannel().setReadListener(source -> {
            if (detect(connection, source)) {
                timeoutTask.remove();
            }
        });
        connection.getSourceChannel().resumeReads();
    }

    /** Returns false if the first byte has not arrived yet. */
    private boolean detect(StreamConnection connection, ConduitStreamSourceChannel source) {
        ByteBuffer first = ByteBuffer.allocate(1);
        int count;
        try {
            count = source.read(first);
        } catch (IOException e) {
            count = -1;
        }
        if (count < 0) {
            IoUtils.safeClose(connection);
        } else if (count > 0) {
            source.suspendReads();
            PushBackStreamSourceConduit unread = new PushBackStreamSourceConduit(source.getConduit());
            unread.pushBack(new ImmediatePooled<>(first.flip()));
            source.setConduit(unread);
            http.handleEvent(
                    first.get(0) == HANDSHAKE_RECORD
                            ? tls.wrapExistingConnection(connection, OptionMap.EMPTY, false)
                            : connection);
        }
        return count != 0;
    }
}
