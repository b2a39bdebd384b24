package io.shareddb.proxy.mysql.execution;

import static io.shareddb.proxy.mysql.execution.StepResult.NEXT;
import static io.shareddb.proxy.mysql.execution.StepResult.RESTART;

import io.shareddb.engine.mysql.history.MarkerSavepoint;
import io.shareddb.proxy.CommitGate;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.CommitAttribution;
import io.shareddb.proxy.mysql.client.OneShotQueries;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.command.ClientCommand;
import io.shareddb.proxy.mysql.execution.StepResult.Fail;
import io.shareddb.proxy.mysql.execution.StepResult.Pending;
import io.shareddb.proxy.mysql.sql.TracedCommit;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.util.Optional;

/** The path to this node's engine, also for the clients of other nodes. Event loop only. */
final class EnginePath extends BackendPath {
    private final CommitAttribution attribution;
    private final CommitGate gate;
    private final OneShotQueries queries;

    EnginePath(
            Session session,
            CurrentExecution active,
            ResponseListener.Events events,
            CommitAttribution attribution,
            CommitGate gate,
            OneShotQueries queries) {
        super(session, active, events);
        this.attribution = attribution;
        this.gate = gate;
        this.queries = queries;
    }

    /** The step that writes the marker of a peer's commit. */
    StepResult writeMarker(Execution execution, ClientCommand command, Backend writer) {
        TracedCommit trace = command.trace();
        if (trace == null || execution.tracing() == Execution.Tracing.MARKED) {
            return NEXT;
        }
        return new Pending(InternalQuery.run(writer, MarkerSavepoint.sql(trace.marker()))
                .thenApply(result -> {
                    if (result.error().isPresent() && !result.isLost()) { // For example, the transaction has used Aria.
                        return new Fail(ProxyErrors.untraceable());
                    }
                    execution.tracing(Execution.Tracing.MARKED);
                    return RESTART;
                }));
    }

    @Override
    boolean beforeSend(ClientCommand request, Backend backend) {
        if (backend.route().role() == ConnectionRole.WRITER) {
            TracedCommit trace = request.trace();
            if (trace != null && !currentGeneration().equals(Optional.of(trace.generation()))) {
                active.fail(ProxyErrors.untraceable());
                return false;
            }
            attribution.beforeSend();
        }
        return true;
    }

    @Override
    ResponseListener newResponseListener(Execution execution, ClientCommand request, Backend backend) {
        return new EngineResponseListener(session, events, execution, request, backend, gate, attribution, queries);
    }
}
