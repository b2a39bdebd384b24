package io.shareddb.launcher;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.recovery.Recovery;
import io.shareddb.cluster.recovery.Survivor;
import io.shareddb.launcher.terminal.TextTable;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Formats the output of {@code cluster recover}. Not thread-safe. */
final class RecoveryReport {
    private static final String END = System.lineSeparator();

    private final List<Survivor> survivors;
    private final RemainingNodes remaining;

    RecoveryReport(List<Survivor> survivors, RemainingNodes remaining) {
        this.survivors = survivors;
        this.remaining = remaining;
    }

    /** Returns a table of all members and their states. */
    String found() {
        TextTable table = new TextTable("NODE", "ID", "VOTER", "LAST ENTRY", "SEQ", "COMMITTED", "APPLIED", "STATE");
        Map<NodeId, Member> known = new TreeMap<>();
        for (Survivor survivor : survivors) {
            survivor.known().forEach(member -> known.put(member.id(), member));
            Members members = survivor.members();
            table.add(
                    name(survivor.id(), known),
                    survivor.id().value(),
                    members.votes(survivor.id()) ? "yes" : "no",
                    survivor.last().index() + " of term " + survivor.last().term(),
                    String.valueOf(survivor.seq()),
                    ">= " + survivor.committedSeq(),
                    "at next start",
                    "stopped, in " + survivor.place());
        }
        Members members = survivors.get(0).members();
        remaining.answers().forEach((id, answer) -> {
            NodeStatus status = answer.status();
            table.add(
                    name(id, known),
                    id.value(),
                    members.votes(id) ? "yes" : "no",
                    "-",
                    "-",
                    status == null ? "-" : String.valueOf(status.committedSeq()),
                    status == null ? "-" : String.valueOf(status.appliedSeq()),
                    status == null
                            ? (answer.unclear() ? "unknown: " : "unreachable: ") + answer.problem()
                            : "running: " + status.state() + " " + status.reason());
        });
        String cluster = survivors.get(0).membership().clusterName() + " ("
                + survivors.get(0).membership().clusterId() + ")";
        String asked = remaining.notAsked().isEmpty()
                ? ""
                : END + "The other nodes were not contacted: " + remaining.notAsked();
        return "Cluster " + cluster + END + END + table.render() + asked;
    }

    private static String name(NodeId id, Map<NodeId, Member> known) {
        Member member = known.get(id);
        return member == null ? "?" : member.name();
    }

    /** Describes the plan and the possible data loss. */
    String proposed(Recovery recovery) {
        Survivor chosen = recovery.chosen();
        int voters = chosen.members().voters().size();
        List<String> lines = new ArrayList<>();
        lines.add("");
        lines.add("Chosen: " + chosen.id() + (survivors.size() == 1 ? "" : ", which has the most recent Raft log")
                + ". The cluster continues from its transaction " + chosen.seq() + ".");
        long doubtful = chosen.seq() - chosen.committedSeq();
        if (doubtful > 0) {
            lines.add("Kept:   Transactions " + (chosen.committedSeq() + 1) + " to " + chosen.seq()
                    + " are not known to be committed. The recovery commits them,");
            lines.add("        although their clients may not have received a confirmation.");
        } else if (doubtful < 0) {
            lines.add("LOST:   Transactions " + (chosen.seq() + 1) + " to " + chosen.committedSeq()
                    + " were committed, but are missing from this Raft log, possibly after a power failure.");
        } else {
            lines.add("Kept:   All transactions in this Raft log are known to be committed.");
        }
        lines.add("Lost:   Any transaction that only the lost nodes stored. A commit needed " + (voters / 2 + 1)
                + " of the " + voters + " voters.");
        lines.add("        The number of such transactions is unknown. Compare the data with your"
                + " application's records.");
        lines.add("Voters: " + recovery.plan().voters() + ", in a cluster with a new ID.");
        lines.add("Gone:   " + recovery.lost() + ". These nodes can rejoin only with empty data directories.");
        lines.add("        Do not start a majority of them with their old data where they cannot reach"
                + " the new cluster,");
        lines.add("        because they would continue as the old cluster.");
        remaining.answers().forEach((id, answer) -> {
            if (answer.status() != null) {
                lines.add("        " + id
                        + " is running. After the recovery, stop it, empty its data directory and start it.");
            }
        });
        return String.join(END, lines);
    }

    /** Describes the result and the next steps. */
    String done(Recovery recovery) {
        return END + "Done: " + recovery.plan().voters() + " now form the cluster "
                + recovery.plan().successor() + ", which replaces "
                + recovery.plan().former() + "." + END + "Next: Start the recovered "
                + (survivors.size() == 1 ? "node" : "nodes") + " as usual, and check 'shareddb status'."
                + " Then start the other nodes one at a time, with empty data directories.";
    }
}
