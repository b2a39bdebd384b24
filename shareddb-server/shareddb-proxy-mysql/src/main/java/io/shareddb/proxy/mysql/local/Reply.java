package io.shareddb.proxy.mysql.local;

import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.packet.TextResult;
import io.shareddb.proxy.mysql.client.Session;

/** The response to a statement that the proxy executes itself. */
public sealed interface Reply {
    Reply OK = new Ok();

    /** Writes the response and completes the current command of {@code session}. */
    void sendTo(Session session);

    /** A successful response without rows. */
    record Ok() implements Reply {
        @Override
        public void sendTo(Session session) {
            session.client().reply(OkPacket.of(session.state().lastStatus()));
        }
    }

    /** A result set. */
    record Result(TextResult rows) implements Reply {
        @Override
        public void sendTo(Session session) {
            session.client()
                    .reply(rows.payloads(session.capabilities(), session.state().lastStatus()));
        }
    }

    /** An error after which the session continues. */
    record Failure(ErrPacket error) implements Reply {
        @Override
        public void sendTo(Session session) {
            session.client().reply(error);
        }
    }

    /** An error that closes the session. */
    record Fatal(ErrPacket error) implements Reply {
        @Override
        public void sendTo(Session session) {
            session.client().refuseAndClose(error);
        }
    }
}
