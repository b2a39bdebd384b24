package io.shareddb.engine.mysql.author;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.mysql.sql.DdlSetting;
import io.shareddb.protocol.binlog.EventHeader;
import io.shareddb.protocol.binlog.QueryEvent;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The facts about a statement's session that the engine's binlog omits.
 *
 * <p>The log stores them in the query event as the name of its catalog. Every binlog reader knows that status variable,
 * and ignores its value, which is otherwise {@code std}.
 *
 * <pre>
 * 06 | int&lt;1&gt; length | "shareddb/" | variable=value, separated by commas | "/" | user, in UTF-8 |
 *     optionally 00 and the {@link PackedGrants}
 * </pre>
 *
 * @param user the user name of the account whose rights the statement had; empty if it is unknown
 * @param settings the session variables that an applier must set
 * @param grants the author's {@linkplain Privileges#toLines privileges}; empty if they are unknown or did not fit
 */
public record DdlContext(String user, Map<DdlSetting, String> settings, List<String> grants) {
    private static final int CATALOG = 6;
    private static final int MAX_BYTES = 255;
    private static final String PREFIX = "shareddb/";
    private static final Pattern VALUE = Pattern.compile("(?i)(?!DEFAULT$)[\\w-]{1,16}");

    /**
     * A change to the body of an event.
     *
     * @param bytes the new beginning of the body, in an unpooled buffer
     * @param replacedBytes the length of the beginning that {@code bytes} replaces
     */
    public record Splice(ByteBuf bytes, int replacedBytes) {}

    public DdlContext {
        settings = Collections.unmodifiableMap(new TreeMap<>(settings));
        grants = List.copyOf(grants);
    }

    DdlContext(String user, Map<DdlSetting, String> settings) {
        this(user, settings, List.of());
    }

    /** Returns whether {@code text} can be the value of a setting. */
    static boolean isValue(String text) {
        return VALUE.matcher(text).matches();
    }

    /** Returns the context in a query event, which stays the caller's. The event must reach to its text. */
    public static Optional<DdlContext> of(ByteBuf event) {
        int offset = QueryEvent.findStatus(event, CATALOG);
        ByteBuf name = offset < 0 ? Unpooled.EMPTY_BUFFER : event.slice(offset + 1, event.getUnsignedByte(offset));
        int textBytes = name.bytesBefore((byte) 0);
        String text = name.readString(textBytes < 0 ? name.readableBytes() : textBytes, StandardCharsets.UTF_8);
        if (!text.startsWith(PREFIX)) {
            return Optional.empty();
        }
        String[] parts = text.split("/", 3);
        Map<DdlSetting, String> settings = new EnumMap<>(DdlSetting.class);
        for (String assignment : parts[1].split(",", -1)) {
            String[] sides = assignment.split("=", 2);
            DdlSetting.named(sides[0]).ifPresent(setting -> settings.put(setting, sides[1]));
        }
        List<String> grants = textBytes < 0 ? List.of() : PackedGrants.unpack(ByteBufUtil.getBytes(name.skipBytes(1)));
        return Optional.of(new DdlContext(parts[2], settings, grants));
    }

    /** Returns the change that stores this context in a query event, which stays the caller's. */
    public Splice spliceInto(ByteBuf event) {
        ByteBuf name = encode();
        int existing = QueryEvent.findStatus(event, CATALOG);
        int from = existing < 0 ? LoggedStatement.STATUS_OFFSET : existing - 1;
        int to = existing < 0 ? from : existing + 1 + event.getUnsignedByte(existing);
        ByteBuf body = Unpooled.buffer().writeBytes(event, EventHeader.BYTES, from - EventHeader.BYTES);
        body.writeByte(CATALOG).writeByte(name.readableBytes()).writeBytes(name);
        int replacedBytes = to - EventHeader.BYTES;
        int lengthOffset = LoggedStatement.STATUS_OFFSET - EventHeader.BYTES - Short.BYTES;
        body.setShortLE(lengthOffset, body.getUnsignedShortLE(lengthOffset) + body.readableBytes() - replacedBytes);
        return new Splice(body, replacedBytes);
    }

    /** Encodes the context. A user name or privileges that do not fit become unknown. */
    private ByteBuf encode() {
        String start = settings.entrySet().stream()
                .map(setting -> setting.getKey().variable() + "=" + setting.getValue())
                .collect(Collectors.joining(",", PREFIX, "/"));
        boolean fits = ByteBufUtil.utf8Bytes(start + user) < MAX_BYTES && user.indexOf(0) < 0;
        ByteBuf name = Unpooled.buffer();
        name.writeCharSequence(fits ? start + user : start, StandardCharsets.UTF_8);
        if (!grants.isEmpty()) {
            PackedGrants.pack(grants, MAX_BYTES - name.readableBytes() - 1)
                    .ifPresent(packed -> name.writeByte(0).writeBytes(packed));
        }
        return name;
    }
}
