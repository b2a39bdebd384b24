package io.shareddb.proxy.mysql.programs;

import io.netty.channel.Channel;
import io.shareddb.engine.mysql.sql.NameKey;
import io.shareddb.engine.mysql.sql.UsedNames;
import io.shareddb.proxy.mysql.programs.SessionEffects.Trait;
import io.shareddb.proxy.mysql.sql.Statement;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * What stored programs have left in one session on the leader's engine. The leader's node finds that out; a follower's
 * node asks it. Event loop only.
 */
public final class ProgramState {
    /** The session variable in an OK by which the leader's node tells another one to ask. */
    public static final String CHANGED = "shareddb_programs";

    /** The leader's node answers this itself, with {@link #isHeld}. */
    public static final String QUESTION = "SELECT @@" + CHANGED;

    private SessionEffects expected = SessionEffects.NONE;
    private Set<String> locks = Set.of();
    private boolean untraceable;
    private boolean heldElsewhere;
    private boolean announced;
    private boolean waited;

    /** Whether the session has, or may have, a lock or a user variable from a stored program. */
    public boolean isHeld() {
        return untraceable || heldElsewhere || announced || !locks.isEmpty();
    }

    /**
     * This node's engine, which leads, is about to execute a statement.
     *
     * @param sql its text, one character for each byte
     * @return what has to complete first, on any thread; then this is to be called again
     */
    public Optional<CompletionStage<?>> expect(
            StoredPrograms programs,
            Statement statement,
            Supplier<String> sql,
            String database,
            boolean backslashEscapes) {
        boolean mayWait = !waited && mayRunPrograms(statement);
        waited = false;
        expected = SessionEffects.NONE;
        if (untraceable || (!programs.isStale() && programs.catalog().isEmpty() && locks.isEmpty())) {
            return Optional.empty(); // nearly always
        }
        UsedNames names = UsedNames.of(sql.get(), backslashEscapes);
        if (programs.isStale() && !names.keys().isEmpty()) {
            CompletableFuture<Boolean> read = programs.refresh();
            if (mayWait && !read.isDone()) {
                waited = true;
                return Optional.of(read);
            }
        }
        boolean writes = statement.kind() != Statement.Kind.READ && ProgramCatalog.writes(names.keys());
        expected = programs.catalog().effects(names.keys(), NameKey.of(database), writes);
        if (names.dynamic() && !expected.locks().isEmpty()) {
            expected = SessionEffects.only(Trait.UNTRACEABLE);
        } else if (names.keys().contains("release_lock") || names.keys().contains("release_all_locks")) {
            expected = expected.plus(SessionEffects.only(Trait.RELEASES_LOCKS));
        }
        return Optional.empty();
    }

    private static boolean mayRunPrograms(Statement statement) {
        return statement.changesRows() || statement.callsRoutine() || statement.kind() == Statement.Kind.OTHER;
    }

    /** Whether the statement under way may change {@link #isHeld}. */
    public boolean mayChange() {
        return !expected.isEmpty();
    }

    /** The leader's node has sent {@link #CHANGED}. Until it says more, the session counts as holding something. */
    public void announced() {
        announced = true;
    }

    /**
     * This node's engine has answered the statement. Until it has named its locks, the session counts as holding them.
     *
     * @param maySet false if the engine has reported that no {@code SET} was executed
     * @param then runs on the event loop when {@link #isHeld} is up to date
     */
    public void settleHere(StoredPrograms programs, long connectionId, Channel engine, boolean maySet, Runnable then) {
        SessionEffects all = expected.plus(new SessionEffects(locks, Set.of()));
        expected = SessionEffects.NONE;
        untraceable |= all.has(Trait.UNTRACEABLE) || (all.has(Trait.SETS_VARIABLE) && maySet);
        locks = all.locks();
        if (locks.isEmpty()) {
            then.run();
            return;
        }
        programs.heldBy(connectionId, locks)
                .thenAcceptAsync(
                        held -> {
                            if (engine.isActive()) { // else they are free because they were lost
                                locks = held;
                            }
                            then.run();
                        },
                        engine.eventLoop());
    }

    /** Whether {@link #QUESTION} is due. An error has no room for {@link #CHANGED}. */
    public boolean mustAsk(Statement statement, boolean failed) {
        return announced || (failed && mayRunPrograms(statement));
    }

    /** The leader's node has answered {@link #QUESTION}. */
    public void told(String answer) {
        heldElsewhere = Boolean.parseBoolean(answer);
        announced = false;
    }
}
