package io.shareddb.node.admin;

import io.shareddb.api.admin.Caller;
import io.shareddb.api.admin.Problem;
import io.shareddb.api.admin.ProblemException;
import io.shareddb.api.admin.Scope;
import io.shareddb.proxy.mysql.auth.Accounts;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * What callers may see and do of others' sessions, as an engine would judge it. Tokens and the local command line are
 * no accounts: their scope says it. Thread-safe; methods block, for some seconds at most.
 */
public record AccountRights(Accounts accounts) {
    private static final int SECONDS = 5;

    /** Whether {@code caller} may see what others do. */
    boolean seesAll(Caller caller) {
        return caller.login() == null
                || await(account(caller)
                        .thenCompose(own -> own.isPresent()
                                ? accounts.mayWatch(own.get())
                                : CompletableFuture.completedFuture(false)));
    }

    /** Whether {@code caller} may end sessions of {@code owner}. */
    boolean mayEnd(Caller caller, Accounts.Account owner) {
        if (caller.login() == null) {
            return caller.scope().includes(Scope.OPERATE);
        }
        return caller.name().equals(owner.user())
                || await(account(caller)
                        .thenCompose(own -> own.isPresent()
                                ? accounts.mayKill(own.get(), owner)
                                : CompletableFuture.completedFuture(false)));
    }

    private CompletionStage<Optional<Accounts.Account>> account(Caller caller) {
        try {
            return accounts.find(caller.name(), InetAddress.getByName(caller.address()))
                    .thenApply(entry -> entry.map(Accounts.Entry::account))
                    .exceptionally(unreachable -> Optional.empty());
        } catch (UnknownHostException e) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
    }

    /** Waits for what does not block by itself; ends the request if that takes too long. */
    static <T> T await(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().get(SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } catch (TimeoutException e) {
            throw new ProblemException(Problem.unavailable("this node's proxy did not answer within " + SECONDS + "s"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ProblemException(Problem.unavailable("this node is stopping"));
        }
    }
}
