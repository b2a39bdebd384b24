package io.shareddb.proxy.mongodb.command;

import io.shareddb.engine.mongodb.wire.BsonCursor;
import io.shareddb.engine.mongodb.wire.Message;
import java.util.Set;

/** The meaning of a reply for the proxy's retries. */
public enum ReplyStatus {
    OK,
    /** An error that a retry would not change. */
    FAILED,
    /** This attempt was rejected before it wrote anything. The reply says nothing about earlier attempts. */
    REJECTED,
    /** Another node's proxy did not pass the command to its engine. */
    NOT_DELIVERED,
    /** The engine is not the primary, or stopped being the primary during the command. */
    NOT_PRIMARY;

    private static final Set<Integer> NOT_PRIMARY_CODES = Set.of(
            91, // ShutdownInProgress
            134, // ReadConcernMajorityNotAvailableYet
            189, // PrimarySteppedDown
            10107, // NotWritablePrimary
            11600, // InterruptedAtShutdown
            11602, // InterruptedDueToReplStateChange
            13435, // NotPrimaryNoSecondaryOk
            13436); // NotPrimaryOrSecondary

    public static ReplyStatus of(Message reply) {
        ReplyStatus status = OK;
        BsonCursor field = reply.body();
        while (status != NOT_PRIMARY && field.next()) {
            if (field.is("ok") && field.number(0) == 0) {
                status = ofError(field);
            } else if (field.is("writeConcernError")) {
                status = isNotPrimary(field.children()) ? NOT_PRIMARY : FAILED;
            } else if (field.is("writeErrors")) {
                status = field.anyChild(error -> isNotPrimary(error.children())) ? NOT_PRIMARY : FAILED;
            } else if ((field.is("isWritablePrimary") || field.is("ismaster")) && field.number(1) == 0) {
                status = NOT_PRIMARY;
            }
        }
        return status;
    }

    /** Returns whether the reply describes the state of a node rather than the command. */
    public boolean lostPrimary() {
        return this == NOT_PRIMARY || this == NOT_DELIVERED;
    }

    private static ReplyStatus ofError(BsonCursor error) {
        if (isNotPrimary(error)) {
            return NOT_PRIMARY;
        }
        if (!error.find("errorLabels").anyChild(label -> label.string().equals(ProxyError.NOT_EXECUTED))) {
            return FAILED;
        }
        return error.find("code").number(0) == ProxyError.HOST_UNREACHABLE ? NOT_DELIVERED : REJECTED;
    }

    private static boolean isNotPrimary(BsonCursor error) {
        return NOT_PRIMARY_CODES.contains((int) error.find("code").number(0));
    }
}
