package io.shareddb.proxy.mysql.session;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.NetUtil;
import io.shareddb.engine.mysql.flavor.StatementPolicy;
import io.shareddb.engine.mysql.sql.ClientCharset;
import io.shareddb.engine.role.RoleView;
import io.shareddb.protocol.auth.Nonce;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.Collation;
import io.shareddb.protocol.handshake.LoginAttempt;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.protocol.relay.ClientWriter;
import io.shareddb.protocol.relay.CommandStream;
import io.shareddb.protocol.relay.ProtocolErrors;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.protocol.wire.MalformedPacketException;
import io.shareddb.protocol.wire.Payload;
import io.shareddb.protocol.wire.PayloadEncoder;
import io.shareddb.protocol.wire.SequenceCounter;
import io.shareddb.proxy.mysql.auth.Accounts;
import io.shareddb.proxy.mysql.auth.ApiLogin;
import io.shareddb.proxy.mysql.auth.ClientCapabilities;
import io.shareddb.proxy.mysql.auth.PeerCredentials;
import io.shareddb.proxy.mysql.auth.SessionLogin;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.cluster.SessionDefaults;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.sql.Statement.Target;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import io.shareddb.proxy.mysql.state.SessionConnections;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client's session: its life from login to the end, the command at hand, and what the client is sent.
 * {@link Dispatcher} finds the connection that executes a command, {@link CommandForwarder} sends it there,
 * {@link ConnectionLossHandler} deals with the loss of one. Event loop only, but for {@link #id}, {@link #isPeer} and
 * {@link #engineId}.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failed writes close the channel, which is heard of
public final class ProxySession extends ChannelInboundHandlerAdapter implements Backend.Owner {
    private static final Logger log = LoggerFactory.getLogger(ProxySession.class);

    private final ProxyContext context;
    private final long id;
    private final Channel channel;
    private final ClientWriter writer;
    private final CommandStream commands;
    private final SessionMemory memory;
    private final SessionConnections links = new SessionConnections();
    private final ConnectionLossHandler losses;
    private final CommandForwarder forwarder;
    private final IdleTimeout idleness = new IdleTimeout(this);
    private final StatementRecorder recorder = new StatementRecorder(this);
    private final SessionTokens tokens = new SessionTokens(this);
    private final SessionOrigin origin = new SessionOrigin(this);

    private Capabilities capabilities = Capabilities.NONE;
    private Map<String, String> attributes = Map.of();
    private @Nullable SessionLogin login;
    private @Nullable Nonce nonce;
    private volatile boolean peer;
    private boolean readOnly;

    private SessionState state = new SessionState();
    private @Nullable Dispatcher dispatcher;
    private @Nullable Request current;
    private @Nullable LongStatement longStatement; // of the current command; released when that ends
    private volatile @Nullable InFlightCommand inFlight; // others look how long it has been there
    private @Nullable CompletableFuture<OkPacket> opening;
    private boolean killed;
    private boolean dumping; // another thread writes the binlog to the client
    private boolean ending;
    private boolean withholds; // the end of an answer, until the proxy knows what its statement has left
    private boolean closed;
    private boolean answered; // the last command is, and the next one has not begun
    private int writerRound = -1;
    private ShownStatement lastStatement = ShownStatement.NONE;

    public ProxySession(ProxyContext context, long id, Channel channel) {
        this.context = context;
        this.id = id;
        this.channel = channel;
        this.writer = new ClientWriter(channel);
        this.commands = new CommandStream(
                channel.alloc(), context.config().limits().maxPayloadBytes(), new CommandHandler(this));
        this.memory = new SessionMemory(context.memory(), this::resumeLater);
        this.losses = new ConnectionLossHandler(this, links);
        this.forwarder = new CommandForwarder(this);
    }

    /** The id in the greeting. Any thread. */
    public long id() {
        return id;
    }

    /** Another node's proxy. Any thread. */
    boolean isPeer() {
        return peer;
    }

    /** It can change nothing, whatever it executes. */
    boolean isReadOnly() {
        return readOnly;
    }

    /** The id of its connection to this node's engine while this node leads; 0 for none. Any thread. */
    long engineId() {
        return links.engineId();
    }

    /** Whether a connection has been executing a command for longer than that. Any thread. */
    boolean executesFor(long nanos) {
        InFlightCommand open = inFlight;
        return open != null && System.nanoTime() - open.beganNanos() > nanos;
    }

    /** This node's engine was asked what its connections do. */
    void observe(LongFunction<@Nullable Observation> engine) {
        InFlightCommand open = inFlight;
        Observation seen = open == null || !open.backend().route().local()
                ? null
                : engine.apply(open.backend().threadId());
        if (open != null && seen != null) {
            open.observe(seen);
        }
    }

    public Channel channel() {
        return channel;
    }

    ProxyContext context() {
        return context;
    }

    Capabilities capabilities() {
        return capabilities;
    }

    SessionState state() {
        return state;
    }

    CommandStream commands() {
        return commands;
    }

    SessionMemory memory() {
        return memory;
    }

    ConnectionLossHandler losses() {
        return losses;
    }

    CommandForwarder forwarder() {
        return forwarder;
    }

    SessionTokens tokens() {
        return tokens;
    }

    SessionOrigin origin() {
        return origin;
    }

    /** The management API undoes a transaction in it, with {@code BINLOG} statements. */
    boolean replaysRows() {
        return attributes.containsKey(ApiLogin.REPLAY_ATTRIBUTE);
    }

    StatementRecorder recorder() {
        return recorder;
    }

    /** This follower's engine serves what it is asked, unless that is for the leader. */
    boolean servesLocally() {
        return state.lastLink() == ConnectionRole.READER;
    }

    IdleTimeout idleness() {
        return idleness;
    }

    SessionConnections links() {
        return links;
    }

    /** As whom it works; empty before the password was right. */
    Optional<SessionLogin> login() {
        return Optional.ofNullable(login);
    }

    Optional<Accounts.Account> account() {
        return login().map(login -> login.holder().account());
    }

    /** To which the client answered when it logged in; empty before. */
    Optional<Nonce> nonce() {
        return Optional.ofNullable(nonce);
    }

    /** The command at hand; null between two. */
    @Nullable
    Request current() {
        return current;
    }

    /** The command at hand while a connection executes it. */
    @Nullable
    InFlightCommand inFlight() {
        return inFlight;
    }

    /** Returns the text of the current command, if that is too long for one buffer. */
    Optional<LongStatement> longStatement() {
        return Optional.ofNullable(longStatement);
    }

    /** Makes {@code statement} the current command, and receives it as soon as it has memory. */
    void receive(LongStatement statement) {
        longStatement = statement;
        statement.resume();
    }

    private void releaseLongStatement() {
        if (longStatement != null) {
            longStatement.release();
            longStatement = null;
        }
    }

    /** Tells whether a backend has received only a part of the current command. */
    private boolean isPartlySent() {
        return commands.passing() || (longStatement != null && longStatement.isSending());
    }

    /** It has committed on this node's engine. */
    void countAsWriter() {
        writerRound = context.metrics().writers().add(writerRound);
    }

    boolean isClosed() {
        return closed;
    }

    /** The client reads the binlog. */
    boolean isDumping() {
        return dumping;
    }

    boolean isKilled() {
        return killed;
    }

    /** A command is at hand, or what it left keeps the next one from beginning. */
    boolean isBusy() {
        return current != null || answered || dumping || commands.isBusy();
    }

    private Dispatcher dispatcher() {
        Dispatcher known = dispatcher;
        if (known == null) { // not in the constructor: the channel has no loop then
            known = new Dispatcher(this, links);
            dispatcher = known;
        }
        return known;
    }

    // Login and reset.

    /** The password was wrong: completes with {@code error} after a while. */
    public CompletionStage<ErrPacket> denied(InetAddress address, String user, Supplier<ErrPacket> error) {
        context.metrics().deniedLogins.increment();
        CompletableFuture<ErrPacket> told = new CompletableFuture<>();
        Duration delay = context.failedLogins().failed(address, user);
        channel.eventLoop().schedule(() -> told.complete(error.get()), delay.toMillis(), TimeUnit.MILLISECONDS);
        return told;
    }

    /** Opens the first connection for a client whose password was right; fails with {@link SqlException}. */
    public CompletionStage<OkPacket> open(LoginAttempt attempt, SessionLogin.Holder holder, boolean isPeer) {
        if (closed) { // the client hung up while its password was checked
            return CompletableFuture.failedFuture(new SqlException(ProxyErrors.shutdown()));
        }
        peer = isPeer;
        capabilities = attempt.capabilities();
        nonce = attempt.nonce();
        attributes = PeerCredentials.clients(attempt.login().attributes());
        if (context.api().replaysRows(attempt.login().attributes(), isPeer)) {
            attributes = new HashMap<>(attributes);
            attributes.put(ApiLogin.REPLAY_ATTRIBUTE, "1"); // goes on to the leader
        }
        readOnly = context.api().isReadOnly(attempt.login().attributes());
        if (isPeer) {
            context.sessions().peerAdmitted(this);
        } else {
            context.sessions().clientAdmitted(this, holder.address());
        }
        if (ClientCapabilities.isCompressed(capabilities)) {
            commands.takeAnySequence();
        }
        if (isPeer && PeerCredentials.isErrand(attempt.login().attributes())) {
            login = new SessionLogin(capabilities, attributes, attempt.login().collation(), holder);
            return CompletableFuture.completedFuture(OkPacket.of(state.lastStatus()));
        }
        return begin(holder, attempt.login().database(), attempt.login().collation());
    }

    /**
     * Starts over, as if just logged in.
     *
     * @param collation the session's; 0 for the engine's own. Those that a login has no room for are all of
     *     {@code utf8mb4}
     */
    CompletionStage<OkPacket> begin(SessionLogin.Holder holder, @Nullable String database, int collation) {
        boolean fitsLogin = collation <= SessionLogin.MAX_COLLATION;
        int atLogin = fitsLogin ? collation : Collation.UTF8MB4_GENERAL_CI;
        login = new SessionLogin(capabilities, attributes, atLogin, holder);
        startOver(database == null ? "" : database);
        if (!fitsLogin) {
            state.journal().add("COLLATION_CONNECTION", "SET collation_connection = " + collation, false);
        }
        boolean known = holder.account().identity().isEmpty() || context.pool().wouldLogIn(holder);
        if (!peer && database == null && known && engineServes()) {
            return CompletableFuture.completedFuture(OkPacket.of(state.lastStatus()));
        }
        CompletableFuture<OkPacket> opened = new CompletableFuture<>();
        opening = opened;
        Statement statement = Statement.of(Kind.READ, peer ? Target.LEADER : Target.ANY);
        start(new Request(-1, statement, "", null, null, false));
        return opened;
    }

    /**
     * Whether a connection could be had now; if nothing else is to be asked of the engine, the first statement opens
     * it.
     */
    private boolean engineServes() {
        RoleView view = context.cluster().role();
        return context.engine().now().isPresent() && (view.writable() || view.readable());
    }

    /** Forgets everything but the default database; the next statement gets a fresh connection. */
    void reset() {
        SessionLogin known = login;
        if (known != null && context.engine().resetForgetsCharset()) {
            login = known.withEnginesCollation();
        }
        startOver(state.journal().database());
    }

    /** The client gets the binlog until the session ends. That needs no engine, and outlives a leader. */
    void beginDump() {
        reset();
        dumping = true;
    }

    private void startOver(String database) {
        endLinks(leavesNothing());
        dispatcher().startOver();
        origin.reset();

        state.discard();
        state = new SessionState();
        SessionDefaults defaults = context.cluster().sessionDefaults();
        state.begin(defaults);
        idleness.startOver(defaults);
        SessionLogin known = login;
        if (known != null) {
            state.charset(ClientCharset.ofCollation(known.collation()));
        }
        state.seen(Math.max(
                context.cluster().history().committedSeq(), context.progress().seenSeq()));
        state.journal().database(database);
        if (readOnly) {
            state.journal().add("TX ACCESS", "SET SESSION TRANSACTION READ ONLY", true); // others are so anyway
        }
    }

    // Events of the client's channel.

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        idleness.active();
        commands.feed((ByteBuf) message);
        if (commands.isFull()) {
            channel.config().setAutoRead(false);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        flush();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (channel.isWritable()) {
            memory.responseDrained();
        }
        InFlightCommand open = inFlight;
        if (open != null && channel.isWritable() && !open.isHeld()) { // what follows a held OK stays in the engine
            open.backend().channel().config().setAutoRead(true);
        }
        goOn();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        channelClosed();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        log.debug("session {} failed: {}", id, cause.toString());
        if (cause instanceof MalformedPacketException && !closed && inFlight == null) {
            refuseAndClose(ProtocolErrors.malformed(String.valueOf(cause.getMessage())));
        } else {
            channel.close();
        }
    }

    /** The client's channel is closed, at whatever point. */
    public void channelClosed() {
        if (tokens.isCommitting()) {
            endAfterCommand();
        } else {
            closed();
        }
    }

    /** The proxy ends. */
    public void shutDown() {
        if (inFlight == null && current == null && opening == null) {
            refuseAndClose(ProxyErrors.shutdown(), 0);
        } else {
            endAfterCommand();
        }
    }

    private void closed() {
        if (closed) {
            return;
        }
        closed = true;
        boolean leavesNothing = leavesNothing();
        context.sessions().remove(this);
        idleness.close();
        commands.close();
        writer.discard();
        stopWaiting();
        InFlightCommand executing = inFlight;
        inFlight = null;
        endLinks(leavesNothing);
        if (executing != null) {
            executing.stream().cancel();
        }
        state.discard();
        memory.commandEnded(0);
        memory.responseDrained();
        releaseLongStatement();
        Request open = current;
        if (open != null) {
            current = null;
            open.release();
        }
        failLogin(ProxyErrors.shutdown());
    }

    /** On its connections nothing is under way, and there is nothing that a reset could not undo. */
    private boolean leavesNothing() {
        return inFlight == null && !killed && !commands.passing() && state.leavesNothing();
    }

    private void endLinks(boolean reusable) {
        tokens.release();
        if (reusable) {
            links.giveAllTo(context.pool());
        } else {
            links.closeAll();
        }
    }

    /** Gives its connections to engines back, if it can do without. */
    void rest() {
        dispatcher().rest();
    }

    // One command.

    /** Begins with {@code request}, which this method owns. */
    void start(Request request) {
        if (closed) {
            request.release();
            return;
        }
        current = request;
        Optional<Duration> refused = context.suspects().isEmpty()
                ? Optional.empty()
                : request.fingerprint().stream()
                        .mapToObj(context.suspects()::refused)
                        .flatMap(Optional::stream)
                        .findFirst();
        refused.map(ProxyErrors::endsEngines)
                .or(() -> memory.refuseToRetain(request.retainedBytes()))
                .ifPresentOrElse(this::fail, dispatcher()::dispatch);
    }

    /** The request at hand was the proxy's own, and is done. The client's command is not answered yet. */
    void forgetCurrent() {
        current = null;
    }

    /** Tries again to send {@code request}, the command at hand, from the event loop. */
    void dispatchAgain(Request request) {
        request.waitsAnew();
        channel.eventLoop().execute(dispatcher()::dispatch);
    }

    /** The node's role or leader has changed. */
    public void roleChanged(RoleView view) {
        if (!closed) {
            dispatcher().roleChanged(view);
            goOn(); // what did not take the last command may be gone
        }
    }

    private void stopWaiting() {
        if (dispatcher != null) {
            dispatcher.stopWaiting();
        }
    }

    /** {@code next} executes the command at hand from now on. */
    void executes(InFlightCommand next) {
        inFlight = next;
    }

    /** The login or a change of user is through. */
    void opened(Backend backend) {
        CompletableFuture<OkPacket> opened = opening;
        opening = null;
        current = null;
        if (opened != null) {
            state.answered(backend.route().link(), backend.agreed().ok().status());
            opened.complete(backend.agreed().ok());
        }
    }

    // The answer.

    void writeToClient(ByteBuf packets) {
        if (!channel.isWritable()) {
            flush();
            pauseIfClientIsSlow();
        }
        writer.write(packets);
    }

    /** Stops reading the response while the client does not take it. The bytes that wait count against a budget. */
    private void pauseIfClientIsSlow() {
        if (channel.isWritable() || !channel.isActive()) {
            return;
        }
        InFlightCommand open = inFlight;
        if (open != null) {
            open.backend().channel().config().setAutoRead(false);
        }
        if (!memory.responseStalled()) {
            context.metrics().slowReaders.increment();
            log.warn("closing session {}: responses for slow clients fill a quarter of the operator's heap", id);
            channel.close();
        }
    }

    void flush() {
        if (!withholds) {
            writer.flush();
        }
    }

    /** The local engine will not have it: the leader's turn. */
    void reroute(Request request) {
        context.metrics().rerouted.increment();
        inFlight = null;
        request.forLeader(true);
        dispatchAgain(request);
    }

    void finished(InFlightCommand done) {
        if (inFlight != done) {
            return;
        }
        inFlight = null;
        tokens.answered(done);
        if (isPartlySent()) {
            close(); // the engine refused a long command before all of it was sent; there is no way back into step
            return;
        }
        Request request = current;
        current = null; // it will not be sent again, whatever happens to its connection
        if (request != null) {
            release(request);
        }
        withholds = true;
        new SessionVariableTracker(this, done, this::settled).keep(done);
    }

    private void settled() {
        if (withholds) {
            withholds = false;
            flush();
        }
        finish();
    }

    /** The client may know of the transaction {@code seq}, so reads on this node have to see it. */
    void seen(long seq) {
        state.seen(seq);
        context.progress().seen(seq);
    }

    /** The command at hand is answered: on to the next one. */
    void finish() {
        if (closed) {
            return;
        }
        if (killed || ending) {
            close();
            return;
        }
        Request done = current;
        current = null;
        if (done != null) {
            release(done);
        }
        releaseLongStatement();
        memory.commandEnded(state.retainedBytes());
        idleness.answered();
        answered = true;
        goOn();
    }

    /** Begins with the next command once the client takes its answers and the engines take what has no answer. */
    private void goOn() {
        if (answered && !closed && channel.isWritable() && links.areWritable()) {
            answered = false;
            commands.next();
            updateReading();
        }
    }

    /** Reads from the client unless enough waits already. While a long command passes, the backend sets the pace. */
    void updateReading() {
        if (commands.isFull()) {
            channel.config().setAutoRead(false);
        } else if (!closed && !commands.passing() && !channel.config().isAutoRead()) {
            channel.config().setAutoRead(true);
        }
    }

    /** Continues with a command that waited for memory. Any thread. */
    void resumeLater() {
        try {
            channel.eventLoop().execute(() -> {
                idleness.active();
                commands.resume();
                longStatement().ifPresent(LongStatement::resume);
                updateReading();
                flush();
            });
        } catch (RejectedExecutionException e) {
            log.debug("session {} gets no memory, because the proxy stops", id);
        }
    }

    private void release(Request done) {
        done.release();
        PreparedStatement prepared = done.prepared();
        if (done.command() >= 0 && done.form() != null) {
            lastStatement = ShownStatement.of(done);
        }
        if (prepared != null
                && done.command() != CommandCode.STMT_SEND_LONG_DATA
                && done.command() != CommandCode.STMT_FETCH) {
            prepared.forgetLongData();
        }
        if (prepared != null) {
            state.prepared().recount(prepared);
        }
    }

    /** Answers the command at hand with {@code payload}. */
    void reply(Payload payload) {
        write(payload, (commands.lastSequence() + 1) & 0xff);
        writer.flush();
        finish();
    }

    /** Answers the command at hand with {@code payloads}, in order. */
    void reply(List<Payload> payloads) {
        int number = commands.lastSequence() + 1;
        for (Payload payload : payloads) {
            write(payload, number++ & 0xff);
        }
        writer.flush();
        finish();
    }

    void write(Payload payload, int number) {
        SequenceCounter sequence = new SequenceCounter();
        sequence.set(number);
        writer.write(PayloadEncoder.frame(channel.alloc(), payload, sequence));
    }

    /** Refuses the command at hand before anything of it was executed. */
    void fail(ErrPacket error) {
        stopWaiting();
        Request request = current;
        if (request != null) {
            recorder.failed(request);
        }
        if (failLogin(error)) {
            return;
        }
        if (request != null && request.prepared() != null && request.form() == null) {
            request.prepared().longDataLost();
        }
        if (request != null && request.large() && commands.passing()) {
            forwarder.refuseWhenSent(error);
        } else if (request != null && request.form() == null) {
            finish(); // nobody waits for an answer
        } else {
            reply(error);
        }
    }

    /** Ends a login or change of user that waits for its connection; says whether there was one. */
    private boolean failLogin(ErrPacket error) {
        CompletableFuture<OkPacket> waiting = opening;
        if (waiting == null) {
            return false;
        }
        opening = null;
        current = null;
        waiting.completeExceptionally(new SqlException(error));
        return true;
    }

    void refuseAndClose(ErrPacket error) {
        refuseAndClose(error, (commands.lastSequence() + 1) & 0xff);
    }

    void refuseAndClose(ErrPacket error, int number) {
        if (dumping) {
            channel.close(); // an error might land in the middle of an event
            return;
        }
        if (failLogin(error)) {
            return;
        }
        if (peer || !ProxyErrors.isConnectionLost(error)) {
            write(error, number);
        }
        close();
    }

    /** The command at hand is the last one: its answer is passed on, then the client is hung up on. */
    void endAfterCommand() {
        ending = true;
    }

    /** Sends what is left for the client, then hangs up. */
    void close() {
        commands.close();
        channel.config().setAutoRead(false);
        writer.close();
        closed();
    }

    // Events of the connections.

    /** No connection executes the command at hand any more. */
    void endInFlight() {
        inFlight = null;
    }

    @Override
    public void lost(Backend backend) {
        if (backend.route().link() == ConnectionRole.READER) {
            context.progress().engineLost();
        }
        losses.lose(backend);
        dispatcher().dispatch();
        goOn();
    }

    @Override
    public void readComplete(Backend backend) {
        flush();
        if (!withholds) {
            pauseIfClientIsSlow();
        }
    }

    @Override
    public void writabilityChanged(Backend backend) {
        InFlightCommand open = inFlight;
        if (backend.channel().isWritable() && open != null && open.backend() == backend) {
            if (commands.passing()) {
                channel.config().setAutoRead(true);
            }
            longStatement().filter(LongStatement::isSending).ifPresent(statement -> statement.sendTo(backend));
        }
        goOn();
    }

    /** A statement got round the policy: the session ends before it can do harm. */
    void fenced(String variable) {
        InFlightCommand open = inFlight;
        log.warn("session {} changed {} indirectly and is being closed", id, variable);
        if (open != null) {
            refuseAndClose(
                    ProxyErrors.refused(new StatementPolicy.Refusal(
                            "a change of " + variable, "this session's writes would not be replicated")),
                    (open.stream().lastSequence() + 1) & 0xff);
        }
    }

    /**
     * Somebody kills this session: at once if it is idle, else as soon as the engine has ended what it executes. A
     * commit under way finishes all the same.
     */
    void kill() {
        if (closed) {
            return;
        }
        killed = true;
        if (inFlight != null) {
            return;
        }
        if (current != null) {
            refuseAndClose(ProxyErrors.killed()); // instead of the answer that the client waits for
        } else {
            refuseAndClose(ProxyErrors.killed(), 0);
        }
    }

    @Override
    public void killed(Backend backend) {
        kill();
    }

    /** The last statement that was answered. */
    ShownStatement lastStatement() {
        return lastStatement;
    }

    /** For how long it has had the command at hand, or has been idle. */
    long millisInState() {
        Request request = current;
        long since = request == null ? idleness.lastActivityNanos() : request.startNanos();
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since);
    }

    /** The client's address and port; empty before the login. */
    String clientAddress() {
        SessionLogin known = login;
        return known != null && channel.remoteAddress() instanceof InetSocketAddress remote
                ? NetUtil.toSocketAddressString(known.holder().address().getHostAddress(), remote.getPort())
                : "";
    }

    /** What a KILL of this session has to end: the connection that executes its command, if one does. */
    Optional<Backend> executing() {
        return Optional.ofNullable(inFlight).map(InFlightCommand::backend);
    }
}
