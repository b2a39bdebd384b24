package io.shareddb.proxy.mysql.auth;

import io.netty.util.NetUtil;
import io.shareddb.protocol.auth.LoginSecret;
import io.shareddb.proxy.WireProtocol;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The credentials with which the proxies of a cluster log in to each other. A peer may connect from any address. It
 * acts as its client's account and sends that account's secret in encrypted form.
 *
 * <p>All peers share one user name, which does not identify a key. The receiver finds the peer's key by decrypting the
 * secret, so nodes can rotate their keys one at a time.
 *
 * @param key this node's key, derived from the cluster secret; never logged
 * @param accepted the keys with which peers may log in, including {@code key}
 */
public record PeerCredentials(String key, List<String> accepted) {
    /** The user name of every peer. No client account has this name. */
    public static final String USER = WireProtocol.PEER_USER;

    /** The credentials of a proxy without a cluster, which admit no peer. */
    public static final PeerCredentials NONE = new PeerCredentials("", List.of());

    /** The connection attribute with the user name of the peer's client. */
    static final String ACCOUNT_ATTRIBUTE = "shareddb_account";

    /** The connection attribute with the account's identity in the engine, if it has one. */
    static final String IDENTITY_ATTRIBUTE = "shareddb_account_identity";

    /** The connection attribute that is present if the account is limited to the engine's machine. */
    static final String LOCAL_ATTRIBUTE = "shareddb_account_local";

    /**
     * The connection attribute with the {@linkplain SealedSecret encrypted} secret that logs the account in to the
     * engine.
     */
    static final String SECRET_ATTRIBUTE = "shareddb_account_secret";

    /** The connection attribute with the client's address. */
    static final String ADDRESS_ATTRIBUTE = "shareddb_client_address";

    /** The connection attribute that is present if the client uses TLS. */
    static final String TLS_ATTRIBUTE = "shareddb_client_tls";

    /** The connection attribute that marks a control connection, which needs no engine. */
    static final String CONTROL_ATTRIBUTE = "shareddb_errand";

    private static final String ATTRIBUTE_PREFIX = "shareddb_";

    public PeerCredentials {
        accepted = List.copyOf(accepted);
    }

    /** Returns the key that {@code user} must authenticate with, or empty if the login is not a peer's. */
    public Optional<String> keyOf(String user, Map<String, String> attributes) {
        return user.equals(USER)
                ? accepted.stream()
                        .filter(candidate ->
                                decryptSecret(attributes, candidate).isPresent())
                        .findFirst()
                : Optional.empty();
    }

    private static Optional<LoginSecret> decryptSecret(Map<String, String> attributes, String key) {
        return SealedSecret.open(
                attributes.getOrDefault(SECRET_ATTRIBUTE, ""), attributes.getOrDefault(ACCOUNT_ATTRIBUTE, ""), key);
    }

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
    Map<String, String> attributes(SessionLogin.Principal principal) {
        Accounts.Account account = principal.account();
        Map<String, String> result = new HashMap<>(Map.of(
                ACCOUNT_ATTRIBUTE,
                account.user(),
                SECRET_ATTRIBUTE,
                SealedSecret.seal(principal.secret(), account.user(), key),
                ADDRESS_ATTRIBUTE,
                principal.address().getHostAddress()));
        account.identity().ifPresent(name -> result.put(IDENTITY_ATTRIBUTE, name));
        if (account.local()) {
            result.put(LOCAL_ATTRIBUTE, "1");
        }
        if (principal.encrypted()) {
            result.put(TLS_ATTRIBUTE, "1");
        }
        return result;
    }

    /**
     * Returns the principal on whose behalf the peer {@code user} acts. The result is empty if the attributes are
     * incomplete or were not created with a peer's key.
     */
    public Optional<SessionLogin.Principal> principal(String user, Map<String, String> attributes) {
        String name = attributes.getOrDefault(ACCOUNT_ATTRIBUTE, "");
        Accounts.Account account = new Accounts.Account(
                name, Optional.ofNullable(attributes.get(IDENTITY_ATTRIBUTE)), attributes.containsKey(LOCAL_ATTRIBUTE));
        byte[] address = NetUtil.createByteArrayFromIpAddressString(attributes.getOrDefault(ADDRESS_ATTRIBUTE, ""));
        if (address == null) {
            return Optional.empty();
        }
        return keyOf(user, attributes)
                .flatMap(peerKey -> decryptSecret(attributes, peerKey))
                .map(secret -> new SessionLogin.Principal(
                        account, secret, toInetAddress(address), attributes.containsKey(TLS_ATTRIBUTE)));
    }

    private static InetAddress toInetAddress(byte[] address) {
        try {
            return InetAddress.getByAddress(address);
        } catch (UnknownHostException e) {
            throw new IllegalStateException("invalid IP address length: " + address.length + " bytes", e);
        }
    }

    @Override
    public String toString() {
        return "PeerCredentials";
    }
}
