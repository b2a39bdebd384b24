package io.shareddb.cluster.secret;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The cluster secrets of one node, each named by its fingerprint.
 *
 * @param current the secret in {@code CLUSTER_SECRET}
 * @param previous the secret in {@code CLUSTER_SECRET_PREVIOUS}; null only in the stage {@code SINGLE}
 * @param engine the secrets with which the engine was started; empty unless the engine depends on the secret
 */
public record SecretState(String current, @Nullable String previous, Stage stage, List<String> engine) {
    /** The progress of a rotation on one node. The names are stored, and are part of the protocol between nodes. */
    public enum Stage {
        /** The node has one secret. */
        SINGLE,
        /** The node also accepts a secret that it has not used, for example that of a cluster that was rebuilt. */
        SPARE,
        /** The node accepts both secrets, and still encrypts and logs in with the previous one. */
        INTRODUCED,
        /** The node accepts both secrets, and uses the current one. */
        SWITCHED,
        /** The node's operator refuses the previous secret. */
        RETIRED,
        /** The node has seen that all members and their engines refuse the previous secret. */
        COMPLETE;

        /** Returns whether the node's operator accepts the previous secret. */
        public boolean acceptsPrevious() {
            return this == SPARE || isRotating();
        }

        /** Returns whether a peer may have only one of the two secrets. */
        public boolean isRotating() {
            return this == INTRODUCED || this == SWITCHED;
        }
    }

    public SecretState {
        engine = List.copyOf(engine);
    }

    /** Returns the state of a node that has only one secret. */
    public static SecretState single(String secret) {
        return new SecretState(secret, null, Stage.SINGLE, List.of());
    }

    /** Returns the state of this node after it was given these secrets, at a restart or while it runs. */
    public SecretState withSecrets(String newCurrent, @Nullable String newPrevious) {
        if (newPrevious == null || newPrevious.equals(newCurrent)) {
            return new SecretState(newCurrent, null, Stage.SINGLE, engine);
        }
        Stage next;
        if (newCurrent.equals(current) && newPrevious.equals(previous)) {
            next = stage;
        } else if (!newPrevious.equals(inUse())) {
            next = Stage.SPARE;
        } else if (stage == Stage.SPARE && newCurrent.equals(previous)) {
            next = Stage.SWITCHED; // The administrator has distributed the new secret in an earlier round.
        } else {
            next = Stage.INTRODUCED;
        }
        return new SecretState(newCurrent, newPrevious, next, engine);
    }

    /** Returns whether {@code next} has every secret with which this node's peers or stored data may still work. */
    public boolean canChangeTo(SecretState next) {
        List<String> needed = stage == Stage.SWITCHED ? operatorSecrets() : List.of(inUse());
        return next.operatorSecrets().containsAll(needed);
    }

    public SecretState withStage(Stage newStage) {
        return new SecretState(current, previous, newStage, engine);
    }

    public SecretState withEngine(List<String> secrets) {
        return new SecretState(current, previous, stage, secrets);
    }

    /** Returns the secret with which the node encrypts data and logs in to engines. */
    public String inUse() {
        return operatorSecrets().getFirst();
    }

    /** Returns the secrets that the node's operator accepts, beginning with the one in use. */
    public List<String> operatorSecrets() {
        if (previous == null || !stage.acceptsPrevious()) {
            return List.of(current);
        }
        return stage == Stage.INTRODUCED ? List.of(previous, current) : List.of(current, previous);
    }

    /** Returns whether the engine must restart to accept the same secrets as the operator. */
    public boolean engineDiffers() {
        List<String> wanted = operatorSecrets();
        return !engine.isEmpty() && !(engine.size() == wanted.size() && engine.containsAll(wanted));
    }

    /** Returns whether both the operator and the engine accept {@code secret}. */
    boolean accepts(@Nullable String secret) {
        return secret != null && operatorSecrets().contains(secret) && (engine.isEmpty() || engine.contains(secret));
    }

    boolean acceptsOnly(String secret) {
        return operatorSecrets().equals(List.of(secret)) && !engineDiffers();
    }

    boolean hasSameSecrets(SecretState other) {
        return current.equals(other.current) && Objects.equals(previous, other.previous);
    }
}
