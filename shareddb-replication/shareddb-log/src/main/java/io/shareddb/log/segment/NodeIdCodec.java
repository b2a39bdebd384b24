package io.shareddb.log.segment;

import io.shareddb.log.LogCorruptException;
import io.shareddb.log.NodeId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Encodes and decodes node ids. An id is {@code int<1> length | ASCII}, and a list is {@code int<2> count | ids}. */
public final class NodeIdCodec {
    /** The maximum size of one encoded id. */
    public static final int MAX_BYTES = 41;

    private NodeIdCodec() {}

    public static void write(ByteBuffer out, NodeId id) {
        byte[] ascii = id.value().getBytes(StandardCharsets.US_ASCII);
        out.put((byte) ascii.length).put(ascii);
    }

    public static NodeId read(ByteBuffer in) {
        byte[] ascii = new byte[in.get() & 0xff];
        in.get(ascii);
        try {
            return new NodeId(new String(ascii, StandardCharsets.US_ASCII));
        } catch (IllegalArgumentException e) {
            throw new LogCorruptException("an encoded node id is invalid", e);
        }
    }

    public static void writeList(ByteBuffer out, List<NodeId> ids) {
        out.putShort((short) ids.size());
        ids.forEach(id -> write(out, id));
    }

    public static List<NodeId> readList(ByteBuffer in) {
        int count = in.getShort() & 0xffff;
        List<NodeId> ids = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ids.add(read(in));
        }
        return List.copyOf(ids);
    }
}
