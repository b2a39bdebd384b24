package io.shareddb.engine.mysql.author;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.protocol.binlog.EventHeader;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Replaces statements that have a {@link DdlContext} for one applier, and tracks the {@link StandIn}s that they call.
 * Not thread-safe.
 */
public final class AuthorCalls {
    /** The text that replaces a statement which must not run. It is a syntax error, so the follower reseeds. */
    public static final String REFUSAL = Replacement.REFUSAL;

    private final StandIns standIns;
    private final Optional<EngineAccess> accountHolder;

    /**
     * Creates an instance for one engine.
     *
     * @param accountHolder an engine with the cluster's accounts, if this engine lacks them and skips their changes
     */
    public AuthorCalls(Supplier<EngineAccess> access, Optional<EngineAccess> accountHolder) {
        // An engine that skips changes of the database mysql would skip CREATE DATABASE in a procedure there too.
        this.standIns = new StandIns(access, accountHolder.isPresent() ? "sys" : "mysql");
        this.accountHolder = accountHolder;
    }

    /**
     * Prepares the engine for a statement, and returns the event that replaces it. The engine must have applied
     * all earlier transactions.
     *
     * @param event the query event including its checksum, or its beginning; it stays the caller's
     * @return an unpooled event with a checksum of zero, or empty if the applier may run the statement itself
     * @throws EngineException if a later attempt may succeed
     */
    public Optional<ByteBuf> replace(ByteBuf event, DdlContext context, boolean mariaDb, AdminSession session) {
        boolean truncated = event.readableBytes() < EventHeader.length(event);
        ByteBuf content = event.slice(0, event.readableBytes() - Integer.BYTES);
        LoggedStatement statement = new LoggedStatement(content, truncated, mariaDb);
        return new Replacement(statement, context, session, standIns).prepare(accountHolder);
    }

    /** Returns whether {@link #cleanUp} is due once the engine has applied the replaced statements. */
    public boolean needsCleanUp() {
        return standIns.needsCleanUp();
    }

    /** Drops the procedures that {@link #replace} has created. */
    public void cleanUp(AdminSession session) {
        standIns.cleanUp(session);
    }
}
