package io.shareddb.proxy.mysql.auth;

import io.netty.util.NetUtil;
import io.shareddb.engine.spi.AccountLimits;
import io.shareddb.protocol.auth.LoginSecret;
import io.shareddb.protocol.wire.Bytes;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The connection attributes with which a proxy logs in to another proxy as its client's account. They contain that
 * account's secret, so they travel only in a tunnel, which also authenticates the node. Stateless.
 */
public final class PeerLogin {
    /** The connection attribute with the user name of the peer's client. */
    private static final String ACCOUNT_ATTRIBUTE = "shareddb_account";

    /** The connection attribute with the account's identity in the engine, if it has one. */
    private static final String IDENTITY_ATTRIBUTE = "shareddb_account_identity";

    /** The connection attribute that is present if the account is limited to the engine's machine. */
    private static final String LOCAL_ATTRIBUTE = "shareddb_account_local";

    /** The connection attribute with the name of the account's {@link AccountLimits}, if it has any. */
    private static final String LIMITS_ATTRIBUTE = "shareddb_account_limits";

    /** The connection attribute with the account's secret in Base64: {@code int<1>} kind | password or native key. */
    private static final String SECRET_ATTRIBUTE = "shareddb_account_secret";

    /** The connection attribute with the client's address. */
    private static final String ADDRESS_ATTRIBUTE = "shareddb_client_address";

    /** The connection attribute that is present if the client uses TLS. */
    private static final String TLS_ATTRIBUTE = "shareddb_client_tls";

    /** The connection attribute that marks a control connection, which needs no engine. */
    static final String CONTROL_ATTRIBUTE = "shareddb_errand";

    private static final String ATTRIBUTE_PREFIX = "shareddb_";
    private static final byte PASSWORD = 1;
    private static final byte NATIVE_KEY = 2;

    private PeerLogin() {}

    /** Returns {@code attributes} without those that only peers may set. */
    public static Map<String, String> withoutPeerAttributes(Map<String, String> attributes) {
        if (attributes.keySet().stream().noneMatch(name -> name.startsWith(ATTRIBUTE_PREFIX))) {
            return attributes;
        }
        Map<String, String> filtered = new HashMap<>(attributes);
        filtered.keySet().removeIf(name -> name.startsWith(ATTRIBUTE_PREFIX));
        return filtered;
    }

    /** Returns whether these attributes mark a control connection, which needs no engine. */
    public static boolean isControlConnection(Map<String, String> attributes) {
        return attributes.containsKey(CONTROL_ATTRIBUTE);
    }

    /** Returns the connection attributes that describe {@code principal} to another node. */
    static Map<String, String> attributes(SessionLogin.Principal principal) {
        Accounts.Account account = principal.account();
        Map<String, String> result = new HashMap<>(Map.of(
                ACCOUNT_ATTRIBUTE,
                account.user(),
                SECRET_ATTRIBUTE,
                encode(principal.secret()),
                ADDRESS_ATTRIBUTE,
                principal.address().getHostAddress()));
        account.identity().ifPresent(name -> result.put(IDENTITY_ATTRIBUTE, name));
        if (account.local()) {
            result.put(LOCAL_ATTRIBUTE, "1");
        }
        if (account.limits() != AccountLimits.NONE) {
            result.put(LIMITS_ATTRIBUTE, account.limits().name());
        }
        if (principal.encrypted()) {
            result.put(TLS_ATTRIBUTE, "1");
        }
        return result;
    }

    private static String encode(LoginSecret secret) {
        Bytes bytes = secret instanceof LoginSecret.NativeKey key
                ? Bytes.of(new byte[] {NATIVE_KEY}).concat(key.passwordHash())
                : Bytes.of(new byte[] {PASSWORD}).concat(Bytes.utf8(((LoginSecret.Password) secret).text()));
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    private static LoginSecret decode(String text) {
        Bytes bytes = Bytes.of(Base64.getDecoder().decode(text));
        Bytes secret = bytes.slice(1, bytes.length());
        return bytes.unsignedByteAt(0) == NATIVE_KEY
                ? new LoginSecret.NativeKey(secret)
                : new LoginSecret.Password(secret.toString(StandardCharsets.UTF_8));
    }

    /** Returns the principal on whose behalf a peer acts, or empty if the attributes are incomplete. */
    public static Optional<SessionLogin.Principal> principal(Map<String, String> attributes) {
        String name = attributes.get(ACCOUNT_ATTRIBUTE);
        String secret = attributes.get(SECRET_ATTRIBUTE);
        InetAddress address =
                NetUtil.createInetAddressFromIpAddressString(attributes.getOrDefault(ADDRESS_ATTRIBUTE, ""));
        if (name == null || secret == null || address == null) {
            return Optional.empty();
        }
        Accounts.Account account = new Accounts.Account(
                name,
                Optional.ofNullable(attributes.get(IDENTITY_ATTRIBUTE)),
                attributes.containsKey(LOCAL_ATTRIBUTE),
                AccountLimits.valueOf(attributes.getOrDefault(LIMITS_ATTRIBUTE, AccountLimits.NONE.name())),
                0);
        return Optional.of(
                new SessionLogin.Principal(account, decode(secret), address, attributes.containsKey(TLS_ATTRIBUTE)));
    }
}
