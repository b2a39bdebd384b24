package io.shareddb.proxy.mysql.auth;

import io.netty.util.NetUtil;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.protocol.auth.Credential;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;

/**
 * How the management API of a node logs in at the node's own proxy: on behalf of its callers, whose addresses count
 * instead of its own, or as the cluster itself. Immutable.
 *
 * @param key known to this process alone; never logged
 */
public record ApiLogin(String key) {
    /** The name under which the API logs in as the cluster itself; the password is {@link #key}. */
    public static final String CLUSTER = EngineAccess.OPERATOR;

    /** Asks that the session may send {@code BINLOG} statements. */
    public static final String REPLAY_ATTRIBUTE = "shareddb_api_replay";

    // Proxies drop what clients say under such names.
    private static final String KEY_ATTRIBUTE = "shareddb_api_key";
    private static final String CLIENT_ATTRIBUTE = "shareddb_api_client";
    private static final String READ_ONLY_ATTRIBUTE = "shareddb_api_read_only";

    private static final int KEY_BYTES = 24;

    /** With a new key. */
    public static ApiLogin create(SecureRandom random) {
        byte[] key = new byte[KEY_BYTES];
        random.nextBytes(key);
        return new ApiLogin(HexFormat.of().formatHex(key));
    }

    /**
     * The connection attributes of a login.
     *
     * @param client numeric address of the caller
     * @param readOnly the session can change nothing, whatever is executed in it
     */
    public Map<String, String> attributes(String client, boolean readOnly) {
        Map<String, String> attributes = new HashMap<>(Map.of(KEY_ATTRIBUTE, key, CLIENT_ATTRIBUTE, client));
        if (readOnly) {
            attributes.put(READ_ONLY_ATTRIBUTE, "1");
        }
        return attributes;
    }

    /** Whether it is the API that logs in with {@code attributes}. */
    public boolean isOwn(Map<String, String> attributes) {
        byte[] shown = attributes.getOrDefault(KEY_ATTRIBUTE, "").getBytes(StandardCharsets.UTF_8);
        return MessageDigest.isEqual(shown, key.getBytes(StandardCharsets.UTF_8));
    }

    /** Where the client is: the API's caller, or {@code peer}, which has connected itself. */
    public InetAddress client(Map<String, String> attributes, InetAddress peer) {
        return isOwn(attributes)
                ? Optional.ofNullable(NetUtil.createInetAddressFromIpAddressString(
                                attributes.getOrDefault(CLIENT_ATTRIBUTE, "")))
                        .orElse(peer)
                : peer;
    }

    public boolean isReadOnly(Map<String, String> attributes) {
        return isOwn(attributes) && attributes.containsKey(READ_ONLY_ATTRIBUTE);
    }

    /** Whether the API asks for {@link #REPLAY_ATTRIBUTE}: this node's, or another one's through a {@code peer}. */
    public boolean replaysRows(Map<String, String> attributes, boolean peer) {
        return attributes.containsKey(REPLAY_ATTRIBUTE) && (peer || isOwn(attributes));
    }

    /** The cluster's own account, if the API asks for it. */
    public Optional<Accounts.Entry> cluster(String user, Map<String, String> attributes) {
        return user.equals(CLUSTER) && isOwn(attributes)
                ? Optional.of(new Accounts.Entry(
                        new Accounts.Account(CLUSTER, Optional.empty(), false),
                        new Credential.PlainPassword(key),
                        shown -> {}))
                : Optional.empty();
    }

    @Override
    public String toString() {
        return "ApiLogin";
    }
}
