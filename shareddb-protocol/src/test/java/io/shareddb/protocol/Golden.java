package io.shareddb.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * Loads payloads recorded from real servers and clients. The files contain hexadecimal text, in which {@code #} starts
 * a comment and an empty line separates two payloads.
 */
public final class Golden {
    private Golden() {}

    /** Returns the first payload of {@code golden/name.hex}. The buffer is unpooled and need not be released. */
    public static ByteBuf payload(String name) {
        return payloads(name).get(0);
    }

    /** Returns all payloads of {@code golden/name.hex}. The buffers are unpooled and need not be released. */
    public static List<ByteBuf> payloads(String name) {
        String text;
        try (InputStream in =
                Objects.requireNonNull(Golden.class.getResourceAsStream("golden/" + name + ".hex"), name)) {
            text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Arrays.stream(text.replaceAll("(?m)^#.*\n", "").split("\n\n", -1))
                .map(Golden::hex)
                .toList();
    }

    /** Decodes hexadecimal text, ignoring whitespace and comments. The buffer is unpooled and need not be released. */
    public static ByteBuf hex(String text) {
        return Unpooled.wrappedBuffer(
                ByteBufUtil.decodeHexDump(text.replaceAll("#[^\n]*", "").replaceAll("\\s", "")));
    }

    /** Returns every proper prefix of {@code payload}. */
    public static List<ByteBuf> truncations(ByteBuf payload) {
        List<ByteBuf> prefixes = new ArrayList<>();
        for (int length = 0; length < payload.readableBytes(); length++) {
            prefixes.add(payload.copy(payload.readerIndex(), length));
        }
        return prefixes;
    }
}
