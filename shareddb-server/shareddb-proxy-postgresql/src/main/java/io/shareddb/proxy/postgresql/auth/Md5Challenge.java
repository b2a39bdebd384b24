package io.shareddb.proxy.postgresql.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.postgresql.wire.BackendMessages;
import io.shareddb.engine.postgresql.wire.Fields;
import io.shareddb.engine.postgresql.wire.MessageWriter;
import java.security.SecureRandom;
import java.util.HexFormat;

/** Verifies a role whose password is stored as an MD5 hash, as in old databases. */
public final class Md5Challenge implements Challenge {
    /** The start of a stored password for this method. */
    public static final String PREFIX = "md5";

    private static final int REQUEST = 5;

    private final String stored;
    private final byte[] salt = new byte[4];

    public Md5Challenge(String stored, SecureRandom random) {
        this.stored = stored;
        random.nextBytes(salt);
    }

    @Override
    public void start(ByteBuf out) {
        MessageWriter.begin(out, BackendMessages.AUTHENTICATION)
                .int32(REQUEST)
                .bytes(salt)
                .end();
    }

    @Override
    public Verdict onAnswer(ByteBuf body, ByteBuf out) {
        byte[] salted = (stored.substring(PREFIX.length()) + new String(salt, ISO_8859_1)).getBytes(ISO_8859_1);
        String expected = PREFIX + HexFormat.of().formatHex(Hashes.digest("MD5", salted));
        return Hashes.areEqual(expected, Fields.string(body)) ? Verdict.ACCEPTED : Verdict.DENIED;
    }
}
