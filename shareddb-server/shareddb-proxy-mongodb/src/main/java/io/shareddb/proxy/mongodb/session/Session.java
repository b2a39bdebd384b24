package io.shareddb.proxy.mongodb.session;

import io.netty.channel.EventLoop;
import io.netty.util.NetUtil;
import io.shareddb.engine.mongodb.wire.MalformedMessageException;
import io.shareddb.engine.mongodb.wire.Message;
import io.shareddb.proxy.core.FailedLogins;
import io.shareddb.proxy.core.SessionMemory;
import io.shareddb.proxy.endpoint.ManagedSession;
import io.shareddb.proxy.endpoint.Origin;
import io.shareddb.proxy.endpoint.ProxyProtocol;
import io.shareddb.proxy.endpoint.Pump;
import io.shareddb.proxy.mongodb.auth.Identity;
import io.shareddb.proxy.mongodb.auth.Login;
import io.shareddb.proxy.mongodb.command.ChangeStreams;
import io.shareddb.proxy.mongodb.command.Command;
import io.shareddb.proxy.mongodb.command.CommandRules;
import io.shareddb.proxy.mongodb.command.Hello;
import io.shareddb.proxy.mongodb.command.ProxyError;
import io.shareddb.proxy.stats.Observation;
import io.shareddb.proxy.stats.ProxyCounter;
import io.shareddb.proxy.stats.SessionActivity;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.Document;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection of a client or a peer, which outlives changes of the primary. Event loop only, except as noted in
 * {@link ManagedSession}.
 */
public final class Session implements ManagedSession {
    private static final Logger log = LoggerFactory.getLogger(Session.class);

    /** Drivers never log in on their monitoring connections, and send a heartbeat every 10 to 60 seconds. */
    private static final Duration MONITOR_IDLE_TIMEOUT = Duration.ofMinutes(3);

    /** The time for which an incomplete request may keep other requests waiting for memory. */
    private static final Duration SLOW_SENDER_TIMEOUT = Duration.ofSeconds(30);

    /** The same limit for a request that grows by less than a small message between two checks. */
    private static final Duration STALLED_SENDER_TIMEOUT = Duration.ofSeconds(2);

    private final ProxyNode node;
    private final Link client;
    private final Origin origin;
    private final InetSocketAddress address;
    private final long id;
    private final Pump pump;
    private final Login login;
    private final LoginRules rules;
    private final SessionMemory memory;
    private final RequestReader reader;
    private final Forwarder forwarder;
    private final CommandRecorder recorder;
    private volatile @Nullable Exchange exchange;
    private @Nullable Command lastCommand;
    private long idleSinceNanos = System.nanoTime();
    private long checkedBytes;
    private boolean stopping;
    private boolean withholdsVerdict; // The reply to any further request would reveal the result of the login.

    private Session(ProxyNode node, Link client, Origin origin) {
        this.node = node;
        this.client = client;
        this.origin = origin;
        this.address = ProxyProtocol.clientAddress(client.channel());
        this.id = node.sessions().nextId(node.host().nodeNumber());
        this.pump = new Pump(client.channel().eventLoop(), this::advance);
        this.login = new Login(address, user -> origin != Origin.CLIENT || node.admits(user));
        this.rules = new LoginRules(node, origin, address.getAddress());
        this.memory = new SessionMemory(node.memory(), pump::runLater);
        this.reader = new RequestReader(client, memory);
        this.forwarder = new Forwarder(node, client, login, pump, origin);
        this.recorder = new CommandRecorder(node, id, login);
    }

    /** Serves a new connection, and owns {@code client} from now on. */
    public static void accept(ProxyNode node, Link client, Origin origin) {
        Session session = new Session(node, client, origin);
        if (node.sessions().admission().open(session.id, origin, session.address.getAddress())) {
            node.sessions().add(session);
        } else {
            client.close();
        }
        client.onEvent(session.pump::run);
        session.pump.run();
    }

    private void advance() {
        try {
            boolean progress = true;
            while (progress && !client.isClosed() && (client.isOpen() || exchange == null || owesWrite())) {
                progress = step();
            }
            forwarder.flush();
            client.flush();
            limitStalledOutput();
        } catch (MalformedMessageException e) {
            log.debug("session {} ends: {}", id, e.getMessage());
            if (exchange == null) {
                end(ProxyError.malformed(e));
            }
            client.close();
        } catch (RuntimeException | OutOfMemoryError e) {
            log.error("session {} failed", id, e);
            client.close();
        }
        if (client.isClosed() || (!client.isOpen() && !owesWrite())) {
            release();
        }
    }

    /** Returns whether the current request is unacknowledged, so that its client need not stay until it is sent. */
    private boolean owesWrite() {
        Exchange current = exchange;
        return current != null
                && login.isLoggedIn()
                && !current.command().envelope().expectsReply();
    }

    /** Returns false if the session must wait for an event. */
    private boolean step() {
        Exchange current = exchange;
        if (current == null) {
            return !withholdsVerdict && readRequest();
        }
        forwarder.advance(current);
        if (stopping && current.phase() == Exchange.Phase.WAITING) {
            forwarder.giveUp(current, "the node is stopping");
        }
        recorder.setWaiting(origin == Origin.CLIENT && current.phase() == Exchange.Phase.WAITING);
        switch (current.phase()) {
            case DONE -> finish(current);
            case BROKEN -> {
                Optional.ofNullable(current.reply()).ifPresent(client::write);
                client.close();
            }
            case EXECUTING, RELAYING -> {
                // The command may wait for a lock whose owner needs the memory for its next request.
                if (isPeer() || memory.blocksOthersLongerThan(Duration.ZERO, System.nanoTime())) {
                    current.discardRequest();
                    memory.releaseCommand();
                }
            }
            case WAITING, SENDING, STORING -> {}
        }
        return exchange == null;
    }

    private boolean readRequest() {
        if (stopping) {
            client.close();
            return false;
        }
        int maxBytes = login.isLoggedIn() ? node.maxMessageBytes() : Link.SMALL_MESSAGE_BYTES;
        Message request = client.hasRoom() || !client.isOpen() ? reader.poll(maxBytes) : null;
        if (request == null) {
            return false;
        }
        Command command = Command.of(request);
        boolean wasLoggedIn = login.isLoggedIn();
        if (!wasLoggedIn) {
            rules.checkAnonymous(command, login.user(), client.channel()).ifPresent(this::end);
        }
        Optional<ProxyError> refusal = inspect(command, request);
        lastCommand = command;
        if (refusal.isPresent()) {
            answerLocally(command, CommandRules.replyToRefused(command, refusal.get()));
        } else if (command.name().equals("logout")) {
            login.logOut(command.database());
            answerLocally(command, command.envelope().reply(new Document("ok", 1.0).toBsonDocument()));
        } else {
            exchange = new Exchange(command, isPeer() ? request : ChangeStreams.guard(command, request));
        }
        if (wasLoggedIn && !login.isLoggedIn()) {
            forwarder.close(); // A backend keeps its login, so the next request opens an anonymous one.
        }
        return true;
    }

    private void answerLocally(Command command, Message reply) {
        memory.releaseCommand();
        if (command.envelope().expectsReply()) {
            client.write(reply);
        }
    }

    private Optional<ProxyError> inspect(Command command, Message request) {
        if (isPeer() && lastCommand == null) {
            login.adopt(Identity.read(request.body()));
            forwarder.setCursorsOnly(request.body().find(Backend.CURSORS_ONLY).number(0) != 0);
            return Optional.empty();
        }
        Optional<ProxyError> refusal =
                isPeer() || login.isSystem() ? Optional.empty() : CommandRules.check(command, request);
        if (refusal.isPresent() && login.isLoggedIn()) {
            node.transactions().recordRefusal(command, request);
        } else if (command.kind() == Command.Kind.COMMIT && node.transactions().lacksStatement(command, request)) {
            return Optional.of(ProxyError.incompleteTransaction(command));
        }
        return refusal.isEmpty() && command.mayAuthenticate() ? login.onRequest(command, request.body()) : refusal;
    }

    private void finish(Exchange finished) {
        Command command = finished.command();
        Message reply = finished.reply();
        exchange = null;
        idleSinceNanos = System.nanoTime();
        memory.releaseCommand();
        if (command.mayAuthenticate()) {
            finishHandshake(finished);
            return;
        }
        if (reply != null) {
            client.write(finished.succeeded() ? reply : ChangeStreams.explainFailure(command, reply));
        }
        if (command.writes() && forwarder.isLocal()) {
            recorder.recordLocalWrite(finished, idleSinceNanos);
        }
        if (origin == Origin.CLIENT && login.isLoggedIn()) {
            recorder.record(finished, idleSinceNanos);
        }
    }

    private void finishHandshake(Exchange finished) {
        Command command = finished.command();
        Message reply = finished.reply();
        if (reply == null) {
            client.close(); // The reply was too large to inspect, so the state of the login is unknown.
            return;
        }
        Login.Result result = login.onReply(command, reply.body());
        Duration delay = rules.verdictDelay(login.user(), result).orElse(null);
        withholdsVerdict = !Duration.ZERO.equals(delay);
        if (delay == null) {
            end(ProxyError.refusedForNow(command, FailedLogins.REFUSAL));
        } else if (withholdsVerdict) {
            pump.await(new CompletableFuture<>(), delay, none -> answerHandshake(finished, reply, result));
        } else {
            answerHandshake(finished, reply, result);
        }
    }

    private void answerHandshake(Exchange finished, Message reply, Login.Result result) {
        Command command = finished.command();
        withholdsVerdict = false;
        rules.onLogin(command, id, result).ifPresent(this::end);
        boolean rewrites = command.isHello() && finished.succeeded() && !isPeer();
        client.write(rewrites ? command.envelope().reply(rewriteHello(command, reply)) : reply);
    }

    private BsonDocument rewriteHello(Command command, Message reply) {
        String setName = node.logins().replicaSetName();
        BsonDocument hello = setName.isEmpty() || origin == Origin.API
                ? Hello.asRouter(command, reply)
                : Hello.asMember(reply, setName, node.host().allEndpoints(), forwarder.isLocal());
        return hello.append("maxMessageSizeBytes", new BsonInt32(node.maxMessageBytes()));
    }

    private void limitStalledOutput() {
        if (client.channel().isWritable()) {
            memory.responseDrained();
        } else if (client.isOpen() && !memory.responseStalled()) {
            cut(ProxyCounter.SLOW_READERS_CUT);
        }
    }

    private void end(ProxyError error) {
        client.write(error.replyTo(reader.envelope()));
        client.closeAfterPeer();
    }

    private void cut(ProxyCounter reason) {
        node.metrics().increment(reason);
        close();
    }

    /** Closes the connection without a reply. */
    public void close() {
        client.close();
        pump.run();
    }

    private void release() {
        client.close();
        forwarder.close();
        pump.abandonWait();
        exchange = null;
        reader.discard();
        recorder.setWaiting(false);
        memory.releaseCommand();
        memory.responseDrained();
        node.sessions().remove(this);
    }

    @Override
    public void checkIdle(long nowNanos, boolean underPressure) {
        boolean stalled = client.receivedBytes() - checkedBytes < Link.SMALL_MESSAGE_BYTES;
        checkedBytes = client.receivedBytes();
        if (exchange != null) {
            pump.run();
        } else if (memory.blocksOthersLongerThan(stalled ? STALLED_SENDER_TIMEOUT : SLOW_SENDER_TIMEOUT, nowNanos)
                || (!isPeer() && nowNanos - idleSinceNanos > idleTimeout().toNanos())) {
            cut(ProxyCounter.IDLE_CUT);
        } else {
            forwarder.releaseUnusable(node.host().role());
        }
    }

    private Duration idleTimeout() {
        if (login.isLoggedIn()) {
            return node.config().timeouts().idle();
        }
        boolean monitors = lastCommand != null && lastCommand.isHello() && !login.awaitsProof();
        return monitors ? MONITOR_IDLE_TIMEOUT : node.config().timeouts().handshake();
    }

    @Override
    public long id() {
        return id;
    }

    @Override
    public EventLoop eventLoop() {
        return client.channel().eventLoop();
    }

    @Override
    public boolean isPeer() {
        return origin == Origin.PEER;
    }

    @Override
    public boolean isExecutingLongerThan(long nanos) {
        Exchange current = exchange;
        return current != null
                && current.command().kind() != Command.Kind.GET_MORE
                && System.nanoTime() - current.receivedNanos() > nanos;
    }

    @Override
    public Optional<SessionActivity> activity() {
        if (lastCommand == null || !login.isLoggedIn() || origin == Origin.API) {
            return Optional.empty();
        }
        Exchange current = exchange;
        SessionActivity.Phase phase = SessionActivity.Phase.IDLE;
        if (current != null) {
            phase = current.phase() == Exchange.Phase.WAITING
                    ? SessionActivity.Phase.WAITING_FOR_NODE
                    : SessionActivity.Phase.EXECUTING;
        }
        long nanos = System.nanoTime() - (current == null ? idleSinceNanos : current.receivedNanos());
        return Optional.of(new SessionActivity(
                id,
                isPeer(),
                login.user(),
                NetUtil.toSocketAddressString(login.identity().address()),
                login.program(),
                lastCommand.database(),
                phase,
                TimeUnit.NANOSECONDS.toMillis(nanos),
                lastCommand.digest(),
                List.of(),
                transactions()
                        .mapToLong(open -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - open.startedNanos()))
                        .max()
                        .orElse(-1),
                0,
                forwarder.isLocal()));
    }

    private Stream<OpenTransactions.Open> transactions() {
        return node.transactions().of(client.channel().id());
    }

    /** Returns the arguments of {@code killSessions} that end the running command, and optionally the transactions. */
    public List<Document> logicalSessions(boolean commandOnly) {
        Stream<UUID> running =
                Stream.ofNullable(exchange).flatMap(current -> current.command().logicalSession().stream());
        Stream<UUID> open = commandOnly ? Stream.empty() : transactions().map(OpenTransactions.Open::logicalSession);
        return Stream.concat(running, open)
                .distinct()
                .map(session -> new Document("id", new BsonBinary(session)).append("uid", login.userDigest()))
                .toList();
    }

    @Override
    public void admitStatement(boolean nested) {
        Exchange current = exchange;
        if (current != null && forwarder.admit(current, nested)) {
            pump.run();
        }
    }

    @Override
    public WorkState workState() {
        Exchange current = exchange;
        if (current != null && current.hold().isAdmitted() && current.phase() == Exchange.Phase.WAITING) {
            return WorkState.BUSY;
        }
        // A switchover need not wait for a read, because the next primary can repeat it.
        boolean writes =
                current != null && current.command().kind() != Command.Kind.READ && forwarder.isWorking(current);
        return writes || transactions().findAny().isPresent() ? WorkState.BUSY : WorkState.NONE;
    }

    @Override
    public void observe(LongFunction<@Nullable Observation> engine) {
        // This family reports no lock waits.
    }

    @Override
    public void roleChanged() {
        forwarder.roleChanged();
        pump.run();
    }

    @Override
    public void shutDown() {
        stopping = true;
        pump.run();
    }
}
