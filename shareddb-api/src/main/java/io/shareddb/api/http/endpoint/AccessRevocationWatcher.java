package io.shareddb.api.http.endpoint;

import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import io.undertow.server.HttpServerExchange;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.xnio.IoUtils;
import org.xnio.XnioExecutor;

/** Closes a long-running exchange, such as an event stream, when a check of its credentials fails. Thread-safe. */
record AccessRevocationWatcher(
        HttpServerExchange exchange, Authenticator authenticator, Scope requiredScope, Duration interval) {
    static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(10);

    /** Rechecks the credentials periodically until the exchange completes. */
    void start() {
        XnioExecutor.Key firstCheck = schedule();
        exchange.addExchangeCompleteListener((completed, next) -> {
            firstCheck.remove(); // Most exchanges are short, and the timer would keep them in memory.
            next.proceed();
        });
    }

    private XnioExecutor.Key schedule() {
        return exchange.getIoThread()
                .executeAfter(
                        () -> exchange.getConnection().getWorker().execute(this::check),
                        interval.toMillis(),
                        TimeUnit.MILLISECONDS);
    }

    private void check() {
        if (exchange.isResponseComplete() || !exchange.getConnection().isOpen()) {
            return;
        }
        if (isAuthorized()) {
            schedule();
        } else {
            IoUtils.safeClose(exchange.getConnection());
        }
    }

    private boolean isAuthorized() {
        try {
            return authenticator.authenticate(exchange).may(requiredScope);
        } catch (ProblemException e) {
            return false; // A client could keep a revoked stream open by provoking other errors than 401.
        }
    }
}
