package io.shareddb.node.admin;

import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import io.shareddb.proxy.SessionMonitor;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;

/**
 * Decides whether a caller may view or kill other users' sessions, by the same rules as the engine. API tokens and the
 * local CLI have no database account, so their scope decides. Thread-safe. Methods block for a few seconds at most.
 */
public record AccountRights(SessionMonitor sessions) {
    private static final int TIMEOUT_SECONDS = 5;

    /** Returns whether {@code caller} may view the activity of other accounts. */
    boolean mayViewAll(Caller caller) {
        return caller.login() == null || hasPrivilege(caller, sessions::maySeeAll);
    }

    /** Returns whether {@code caller} may kill sessions of {@code owner}. */
    boolean mayKill(Caller caller, SessionMonitor.Owner owner) {
        if (caller.login() == null) {
            return caller.scope().includes(Scope.OPERATE);
        }
        return caller.name().equals(owner.user()) || hasPrivilege(caller, owner::mayBeKilledBy);
    }

    private static boolean hasPrivilege(
            Caller caller, BiFunction<String, InetAddress, CompletionStage<Boolean>> privilegeCheck) {
        try {
            return await(privilegeCheck.apply(caller.name(), InetAddress.getByName(caller.address())));
        } catch (UnknownHostException e) {
            return false;
        }
    }

    /** Blocks until {@code stage} completes. Fails the API request if the wait times out. */
    static <T> T await(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } catch (TimeoutException e) {
            throw new ProblemException(
                    Problem.unavailable("this node's proxy did not answer within " + TIMEOUT_SECONDS + "s"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ProblemException(Problem.unavailable("this node is stopping"));
        }
    }
}
