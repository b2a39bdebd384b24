package io.shareddb.cluster.peer;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.log.LogStart;
import io.shareddb.log.Members;
import io.shareddb.log.Position;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The response to a successful join request. The node is now a member of the Raft log, but does not vote until it has
 * caught up.
 *
 * @param formation the cluster's initial membership
 * @param members the current members and their addresses
 * @param start the start of the node's log, or null to start at the first entry
 */
public record JoinResult(
        Membership formation,
        List<Member> members,
        @Nullable Start start) {
    /**
     * The JSON form of a {@link LogStart}.
     *
     * @param payload the payload, encoded in Base64
     */
    public record Start(long term, long index, Members members, String payload) {
        public static Start of(LogStart start) {
            ByteBuffer payload = start.payload().duplicate();
            byte[] bytes = new byte[payload.remaining()];
            payload.get(bytes);
            return new Start(
                    start.position().term(),
                    start.position().index(),
                    start.members(),
                    Base64.getEncoder().encodeToString(bytes));
        }

        /**
         * Converts this record to a {@link LogStart}.
         *
         * @throws IllegalArgumentException if the values are invalid
         */
        public LogStart toLogStart() {
            return new LogStart(
                    new Position(term, index),
                    members,
                    ByteBuffer.wrap(Base64.getDecoder().decode(payload)).asReadOnlyBuffer());
        }
    }
}
