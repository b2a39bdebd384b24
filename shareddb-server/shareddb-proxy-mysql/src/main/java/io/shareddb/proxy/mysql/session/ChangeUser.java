package io.shareddb.proxy.mysql.session;

import static io.shareddb.protocol.wire.Packets.HEADER_BYTES;

import io.netty.buffer.ByteBuf;
import io.netty.handler.ssl.SslHandler;
import io.shareddb.protocol.auth.AuthStep;
import io.shareddb.protocol.auth.AuthWorker;
import io.shareddb.protocol.auth.Credential;
import io.shareddb.protocol.auth.LoginSecret;
import io.shareddb.protocol.auth.NativePassword;
import io.shareddb.protocol.auth.Nonce;
import io.shareddb.protocol.auth.ServerExchange;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.capability.Collation;
import io.shareddb.protocol.handshake.AuthMoreData;
import io.shareddb.protocol.handshake.AuthSwitchRequest;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.MalformedPacketException;
import io.shareddb.proxy.endpoint.ProxyProtocol;
import io.shareddb.proxy.mysql.auth.Accounts;
import io.shareddb.proxy.mysql.auth.Authentication;
import io.shareddb.proxy.mysql.auth.SessionLogin;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Handles {@code COM_CHANGE_USER}, a new login on the same connection. As with the engines, the command carries the
 * response to the nonce of the previous login. If that response is missing or wrong, the client is challenged again
 * with the same nonce, because libmariadb and libmysqlclient do not support a new nonce. Event loop only.
 *
 * <p>Password guessing is delayed as in an ordinary login. A wrong first response is not a failed login in itself,
 * because some drivers compute it from an outdated nonce. The proxy only ignores first responses for a while.
 *
 * <pre>
 * int&lt;1&gt; 11 | terminated string: user | int&lt;1&gt; length | authentication data
 * terminated string: database
 * [ int&lt;2&gt; collation | [ terminated string: method | [ attributes ] ] ]
 * </pre>
 *
 * @see <a href="https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_com_change_user.html">manual</a>
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write closes the channel; channelInactive handles it.
final class ChangeUser {
    private final Session session;
    private final Authentication auth;
    private final SessionStarter starter;
    private final String user;
    private final String database;
    private final int collation;
    private final String method;
    private final Nonce nonce;
    private Bytes initialResponse; // Sent with the command; empty once it has been verified.
    private Accounts.@Nullable Entry entry;
    private @Nullable ServerExchange exchange;

    private ChangeUser(
            Session session,
            Authentication auth,
            SessionStarter starter,
            String user,
            Bytes initialResponse,
            String database,
            int collation,
            String method) {
        this.session = session;
        this.auth = auth;
        this.starter = starter;
        this.user = user;
        this.database = database;
        this.collation = collation;
        this.method = method;
        this.initialResponse = initialResponse;
        this.nonce = session.nonce().orElseGet(() -> Nonce.random(auth.random()));
    }

    /** Parses the command. The caller keeps ownership of {@code packet}. */
    static ChangeUser read(Session session, Authentication auth, SessionStarter starter, ByteBuf packet) {
        ByteBuf body = packet.slice(packet.readerIndex() + HEADER_BYTES + 1, packet.readableBytes() - HEADER_BYTES - 1);
        String user = Fields.readTerminatedString(body);
        int length = Fields.readInt1(body);
        if (body.readableBytes() < length) {
            throw new MalformedPacketException("authentication response of " + length + " bytes is truncated");
        }
        Bytes offered = Bytes.of(body.readSlice(length));
        ByteBuf databaseName = Fields.readTerminatedSlice(body);
        int collation = body.readableBytes() >= 2 ? Fields.readInt2(body) : 0;
        String database = databaseName.toString(Collation.charset(collation));
        boolean hasMethod = session.capabilities().has(Capability.PLUGIN_AUTH) && body.isReadable();
        String method = hasMethod ? Fields.readTerminatedString(body) : NativePassword.NAME;
        return new ChangeUser(session, auth, starter, user, offered, database, collation, method);
    }

    /** Looks up the account and starts the authentication. */
    void start() {
        if (session.isPeer()) {
            authenticate(Optional.empty());
            return;
        }
        auth.accounts()
                .find(user, address())
                .whenComplete((found, failure) -> session.channel().eventLoop().execute(() -> {
                    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                    if (cause == null) {
                        authenticate(found);
                    } else if (cause instanceof SqlException refused) {
                        session.client().refuseAndClose(refused.error());
                    } else {
                        session.client().close();
                    }
                }));
    }

    private void authenticate(Optional<Accounts.Entry> found) {
        if (session.isClosed()) {
            return;
        }
        entry = found.orElse(null);
        Credential credential = found.map(Accounts.Entry::credential)
                .orElseGet(() -> new Credential.PlainPassword(
                        Nonce.random(auth.random()).bytes().toHex()));
        // Prefer the client's own method, so that the client need not support another one.
        boolean supportsClientMethod = credential.methods().contains(method)
                || credential.fallbackMethods().contains(method);
        String selected = supportsClientMethod ? method : credential.methods().get(0);
        AuthWorker worker = auth.authWorker().forClient(ProxyProtocol.clientAddress(session.channel()));
        exchange = ServerExchange.of(selected, credential, nonce, isEncrypted(), worker);
        Bytes response = initialResponse;
        initialResponse = Bytes.EMPTY;
        if (!response.isEmpty() && selected.equals(method)) {
            exchange.onResponse(response)
                    .whenComplete((step, failure) -> session.channel()
                            .eventLoop()
                            .execute(() -> {
                                if (step == null || !acceptsFirstResponse(step.verdict())) {
                                    authenticate(found);
                                } else {
                                    onVerified(step, true);
                                }
                            }));
            return;
        }
        int sequence = (session.client().commands().lastSequence() + 1) & 0xff;
        session.client().write(new AuthSwitchRequest(selected, nonce.bytes().concat(Bytes.of(new byte[1]))), sequence);
        session.client().flush();
        session.client().commands().expectAuthResponse(sequence);
    }

    private boolean acceptsFirstResponse(AuthStep.Verdict verdict) {
        return verdict == AuthStep.Verdict.CONTINUE
                || auth.failedLogins().acceptsOptionalProof(address(), user, verdict == AuthStep.Verdict.ACCEPT);
    }

    private boolean isEncrypted() {
        return session.channel().pipeline().get(SslHandler.class) != null;
    }

    private InetAddress address() {
        return ProxyProtocol.clientAddress(session.channel()).getAddress();
    }

    /** Handles the client's authentication response. The caller keeps ownership of {@code body}. */
    void onAuthResponse(ByteBuf body) {
        ServerExchange selected = exchange;
        if (selected == null) {
            throw new MalformedPacketException("unexpected authentication response");
        }
        Bytes response = Bytes.of(body);
        selected.onResponse(response)
                .whenComplete((step, failure) -> session.channel()
                        .eventLoop()
                        .execute(() -> awaitVerdict(failure == null ? step : null, !response.isEmpty())));
    }

    private void awaitVerdict(@Nullable AuthStep step, boolean usedPassword) {
        if (step != null && step.verdict() == AuthStep.Verdict.CONTINUE) {
            onVerified(step, usedPassword);
            return;
        }
        boolean correct = step != null && step.verdict() == AuthStep.Verdict.ACCEPT;
        starter.awaitVerdict(address(), user, correct).whenComplete((due, failure) -> {
            if (failure instanceof SqlException refused) {
                session.client().refuseAndClose(refused.error());
            } else if (!session.isClosed()) {
                onVerified(step, usedPassword);
            }
        });
    }

    private void onVerified(@Nullable AuthStep step, boolean usedPassword) {
        Accounts.Entry account = entry;
        if (step == null || step.verdict() == AuthStep.Verdict.REJECT || account == null) {
            ErrPacket denial = ProxyErrors.accessDenied(user, address().getHostAddress(), usedPassword);
            if (account == null || !usedPassword) {
                session.client().refuseAndClose(denial);
            } else {
                starter.reject(account.account(), address(), denial).thenAccept(session.client()::refuseAndClose);
            }
            return;
        }
        int sequence = (session.client().commands().lastSequence() + 1) & 0xff;
        if (!step.data().isEmpty()) {
            session.client().write(new AuthMoreData(step.data()), sequence);
            session.client().flush();
            sequence = (sequence + 1) & 0xff;
        }
        if (step.verdict() == AuthStep.Verdict.CONTINUE) {
            session.client().commands().expectAuthResponse((sequence - 1) & 0xff);
            return;
        }
        LoginSecret secret = step.presentedSecret()
                .orElseThrow(
                        () -> new IllegalStateException("authentication succeeded without a secret for user " + user));
        account.onVerified().accept(secret);
        int okSequence = sequence;
        CompletionStage<?> released = starter.releaseLocks();
        starter.initialize(
                        new SessionLogin.Principal(account.account(), secret, address(), isEncrypted()),
                        database,
                        collation)
                .whenComplete((ok, failure) -> released.thenRun(() -> {
                    if (failure == null) {
                        session.client().write(ok.forCapabilities(session.capabilities()), okSequence);
                        session.client().flush();
                        session.client().finish();
                    } else if (failure instanceof SqlException refused) {
                        session.client().write(refused.error(), okSequence);
                        session.client().close();
                    } else {
                        session.client().close();
                    }
                }));
    }
}
