package io.shareddb.proxy.mysql.backend;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.proxy.mysql.auth.SessionLogin;
import io.shareddb.proxy.mysql.cluster.EngineCache;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns a used backend to the state that it had after its login. A backend that reports an error is closed.
 * Thread-safe, but each method must be called on the backend's event loop.
 */
public final class BackendReset {
    private static final Logger log = LoggerFactory.getLogger(BackendReset.class);

    private final EngineCache engine;
    private final Map<Integer, String> setNamesByCollation = new ConcurrentHashMap<>();

    BackendReset(EngineCache engine) {
        this.engine = engine;
    }

    /** Resets {@code backend} to the state directly after {@code login}, and returns whether it is still usable. */
    public CompletionStage<Boolean> run(Backend backend, SessionLogin login) {
        if (!backend.isOpen()) {
            return completedFuture(false);
        }
        CompletionStage<Boolean> usable = closeOnError(backend, InternalQuery.reset(backend));
        if (losesCharset(login)) {
            usable = ifUsable(usable, () -> setCharset(backend, login.collation()));
        }
        List<String> fromFlags = assignmentsOfLoginFlags(login.capabilities());
        if (backend.route().local() && !fromFlags.isEmpty()) {
            usable = ifUsable(usable, () -> execute(backend, "SET SESSION " + String.join(", ", fromFlags)));
        }
        if (!backend.database().isEmpty()) {
            usable = ifUsable(usable, () -> closeOnError(backend, checkDatabase(backend)));
        }
        return usable;
    }

    /** Returns the assignments that an engine derives from the client's flags at a login, but not at a reset. */
    private static List<String> assignmentsOfLoginFlags(Capabilities flags) {
        List<String> assignments = new ArrayList<>();
        if (flags.has(Capability.IGNORE_SPACE)) {
            assignments.add("sql_mode = CONCAT_WS(',', NULLIF(@@SESSION.sql_mode, ''), 'IGNORE_SPACE')");
        }
        if (flags.has(Capability.INTERACTIVE)) {
            assignments.add("wait_timeout = @@SESSION.interactive_timeout");
        }
        return assignments;
    }

    /**
     * Resets a backend to this node's engine, and then repeats the setup of its last session.
     *
     * @return the answer to the script's query, or empty if the backend is unusable
     */
    CompletionStage<Optional<InternalQuery.Result>> prepare(Backend backend, SessionLogin login, SetupScript script) {
        return run(backend, login).thenCompose(usable -> {
            if (!usable) {
                return completedFuture(Optional.empty());
            }
            CompletionStage<InternalQuery.Result> defaults = InternalQuery.run(backend, script.defaultsQuery());
            CompletionStage<Boolean> ready =
                    ifUsable(closeOnError(backend, defaults), () -> execute(backend, script.tracking()));
            if (script.accessMode().isPresent()) {
                ready = ifUsable(
                        ready, () -> execute(backend, script.accessMode().get()));
            }
            return ready.thenCombine(
                    defaults, (succeeded, answer) -> succeeded ? Optional.of(answer) : Optional.empty());
        });
    }

    /** Resets a backend to the leader's proxy without an answer. The leader then prepares its own backend. */
    static void sendToLeader(Backend backend) {
        Preamble reset = new Preamble(backend.handshake().capabilities());
        reset.addReset();
        backend.write(reset.packets());
    }

    /** Returns whether {@link #restoreCharsetInPreamble} has the statement that {@link #run} learns, or needs none. */
    public boolean fitsPreamble(SessionLogin login) {
        return !losesCharset(login) || setNamesByCollation.containsKey(login.collation());
    }

    /** Lets the preamble of a pooled backend to the leader restore the character set of {@code login}. */
    public void restoreCharsetInPreamble(Backend backend, SessionLogin login) {
        if (losesCharset(login)) {
            backend.preamble().addStatement(Objects.requireNonNull(setNamesByCollation.get(login.collation())));
        }
    }

    private boolean losesCharset(SessionLogin login) {
        return engine.resetRestoresDefaultCharset() && login.collation() != 0;
    }

    /**
     * Checks that the default database still exists. A remote proxy defers {@code USE} until the next statement, and
     * runs most statements without a database that is gone. It refuses only a statement that asks for its name.
     */
    private static CompletionStage<InternalQuery.Result> checkDatabase(Backend backend) {
        return backend.route().local()
                ? InternalQuery.use(backend, backend.database())
                : InternalQuery.run(backend, "DO DATABASE()");
    }

    private CompletionStage<Boolean> setCharset(Backend backend, int collation) {
        String cachedSql = setNamesByCollation.get(collation);
        if (cachedSql != null) {
            return execute(backend, cachedSql);
        }
        String sql = "SELECT CONCAT('SET NAMES ', CHARACTER_SET_NAME, ' COLLATE ', COLLATION_NAME)"
                + " FROM information_schema.COLLATIONS WHERE ID = " + collation;
        return InternalQuery.run(backend, sql).thenCompose(response -> {
            Optional<String> statement = response.value();
            if (statement.isEmpty()) {
                backend.close();
                return completedFuture(false);
            }
            setNamesByCollation.put(collation, statement.get());
            return execute(backend, statement.get());
        });
    }

    private static CompletionStage<Boolean> execute(Backend backend, String sql) {
        return closeOnError(backend, InternalQuery.run(backend, sql));
    }

    private static CompletionStage<Boolean> ifUsable(
            CompletionStage<Boolean> usable, Supplier<CompletionStage<Boolean>> next) {
        return usable.thenCompose(succeeded -> succeeded ? next.get() : completedFuture(false));
    }

    private static CompletionStage<Boolean> closeOnError(
            Backend backend, CompletionStage<InternalQuery.Result> response) {
        return response.thenApply(result -> {
            Optional<ErrPacket> error = result.error();
            if (error.isPresent()) {
                log.debug("cannot reuse a pooled connection: {}", error.get().message());
                backend.close();
            }
            return error.isEmpty();
        });
    }
}
