package io.shareddb.cluster.secret;

import io.shareddb.cluster.secret.SecretState.Stage;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The secrets of all members as one node sees them, and that node's next step. No node coordinates a rotation.
 *
 * <p>A rotation waits for an unreachable member. That member could otherwise return with only the previous secret, and
 * would be unable to decrypt the stored data or to connect.
 *
 * @param own the state of this node
 * @param reachable the states of the members that have responded, including this node, by name
 * @param unreachable the names of the other members
 */
public record RotationView(SecretState own, Map<String, SecretState> reachable, List<String> unreachable) {
    public RotationView {
        reachable = Map.copyOf(reachable);
        unreachable = List.copyOf(unreachable);
    }

    /**
     * Returns the stage that this node should be in.
     *
     * @param reencrypted whether the stored data has been encrypted again since {@link #mayReencrypt} became true
     */
    public Stage nextStage(boolean reencrypted) {
        boolean allAcceptCurrent = all(member -> member.accepts(own.current()));
        boolean allAcceptPrevious = all(member -> member.accepts(own.previous()));
        boolean allRespond = unreachable.isEmpty();
        return switch (own.stage()) {
            case SINGLE, COMPLETE -> own.stage();
            case SPARE -> stageOfPeers().orElse(Stage.SPARE);
            // There is no reason to wait if a member has already given up the previous secret.
            case INTRODUCED -> allAcceptCurrent && (allRespond || !allAcceptPrevious) ? Stage.SWITCHED : own.stage();
            case SWITCHED -> {
                if (!allAcceptCurrent && allAcceptPrevious) {
                    yield Stage.INTRODUCED;
                }
                yield allRespond && mayReencrypt() && reencrypted ? Stage.RETIRED : own.stage();
            }
            case RETIRED ->
                allRespond && all(member -> member.acceptsOnly(own.current())) ? Stage.COMPLETE : own.stage();
        };
    }

    /** Lets a new node join the rotation of its peers. Its own settings do not say which secret is in use. */
    private Optional<Stage> stageOfPeers() {
        return reachable.values().stream()
                .filter(member -> member.hasSameSecrets(own) && member.stage() != Stage.SPARE)
                .map(SecretState::stage)
                .min(Comparator.naturalOrder())
                .map(stage -> stage == Stage.INTRODUCED ? Stage.INTRODUCED : Stage.SWITCHED);
    }

    /** Returns whether this node has both secrets, and no reachable member still encrypts with the previous one. */
    public boolean mayReencrypt() {
        return own.stage().acceptsPrevious() && all(member -> member.inUse().equals(own.current()));
    }

    /** Names the members on which the rotation waits, and the reason. Returns empty if it waits for none. */
    public Optional<String> obstacle() {
        String lacking = names(member -> !member.operatorSecrets().contains(own.current()));
        if (!lacking.isEmpty()) {
            return Optional.of("the new secret is missing on " + lacking);
        }
        if (!unreachable.isEmpty()) {
            return Optional.of("the rotation waits for a response from " + String.join(", ", unreachable));
        }
        String spare = names(member -> member.stage() == Stage.SPARE && !member.hasSameSecrets(own));
        return spare.isEmpty() ? Optional.empty() : Optional.of("an unknown second secret may work on " + spare);
    }

    private boolean all(Predicate<SecretState> condition) {
        return reachable.values().stream().allMatch(condition);
    }

    private String names(Predicate<SecretState> condition) {
        return String.join(
                ", ",
                reachable.entrySet().stream()
                        .filter(member -> condition.test(member.getValue()))
                        .map(Map.Entry::getKey)
                        .sorted()
                        .toList());
    }
}
