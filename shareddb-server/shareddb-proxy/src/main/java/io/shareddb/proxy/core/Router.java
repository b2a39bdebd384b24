package io.shareddb.proxy.core;

import io.shareddb.engine.role.RoleView;

/** Decides whether a command runs on this node's engine, runs on the leader, or waits. Stateless. */
public final class Router {
    /** The role of this node. */
    public enum Role {
        LEADER,
        FOLLOWER,
        /** The node is not the leader, and its engine serves no reads. */
        UNREADABLE;

        public static Role of(RoleView view) {
            return of(view, false);
        }

        /** Returns the role for a session that may be {@code bound} to this follower's engine by a transaction. */
        public static Role of(RoleView view, boolean bound) {
            if (view.writable()) {
                return LEADER;
            }
            return view.readable() && (bound || !view.vacating()) ? FOLLOWER : UNREADABLE;
        }
    }

    /** The engines that can execute a command. */
    public enum EngineRequirement {
        ANY_ENGINE,
        /** The command refers to the previous statement, such as its warnings. */
        LAST_ENGINE,
        LEADER
    }

    /** The destination of a command. */
    public enum Route {
        /** The read-only connection to this follower's engine. */
        LOCAL,
        /** The connection to the leader's engine, which may be on this node. */
        LEADER,
        /** No engine can execute the command now. */
        WAIT
    }

    /** The state of a session and its connections. The router queries it lazily. */
    public interface RoutingContext {
        /** Returns whether the client is another node's proxy. */
        boolean isPeer();

        /** Returns whether the session has state that exists only on the leader's engine. */
        boolean isPinned();

        boolean lastUsedLeader();

        boolean hasLeaderConnection();

        boolean hasLocalConnection();

        /**
         * Returns whether this node's engine is running. The check is expensive, so the router calls it only if the
         * session has no connection.
         */
        boolean isEngineRunning();

        boolean isLeaderKnown();
    }

    private Router() {}

    /** Returns the destination of a command that no {@link SwitchoverHold} blocks. It need not be connected yet. */
    public static Route route(Role role, EngineRequirement requirement, RoutingContext session) {
        if (role == Role.LEADER) {
            return session.hasLeaderConnection() || session.isEngineRunning() ? Route.LEADER : Route.WAIT;
        }
        if (session.isPeer()) {
            return Route.WAIT; // A command is never forwarded twice.
        }
        if (role == Role.FOLLOWER
                && allowsFollower(requirement, session)
                && (session.hasLocalConnection() || session.isEngineRunning())) {
            return Route.LOCAL;
        }
        return session.hasLeaderConnection() || session.isLeaderKnown() ? Route.LEADER : Route.WAIT;
    }

    private static boolean allowsFollower(EngineRequirement requirement, RoutingContext session) {
        return (requirement == EngineRequirement.ANY_ENGINE
                        || (requirement == EngineRequirement.LAST_ENGINE && !session.lastUsedLeader()))
                && !session.isPinned();
    }
}
