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
    private static final String NEWLINE = System.lineSeparator();

    private final List<Survivor> survivors;
    private final RemainingNodes remaining;

    RecoveryReport(List<Survivor> survivors, RemainingNodes remaining) {
        this.survivors = survivors;
        this.remaining = remaining;
    }

    /** Returns a table of all members and their states. */
    String describeMembers() {
        TextTable table = new TextTable("NODE", "ID", "VOTER", "LAST ENTRY", "SEQ", "COMMITTED", "APPLIED", "STATE");
        Map<NodeId, Member> membersById = new TreeMap<>();
        for (Survivor survivor : survivors) {
            survivor.knownMembers().forEach(member -> membersById.put(member.id(), member));
            Members members = survivor.members();
            table.addRow(
                    name(survivor.id(), membersById),
                    survivor.id().value(),
                    members.isVoter(survivor.id()) ? "yes" : "no",
                    survivor.lastPosition().index() + " of term "
                            + survivor.lastPosition().term(),
                    String.valueOf(survivor.lastSeq()),
                    ">= " + survivor.committedSeq(),
                    "at next start",
                    "stopped, in " + survivor.location());
        }
        Members members = survivors.get(0).members();
        remaining.results().forEach((id, answer) -> {
            NodeStatus status = answer.status();
            table.addRow(
                    name(id, membersById),
                    id.value(),
                    members.isVoter(id) ? "yes" : "no",
                    "-",
                    "-",
                    status == null ? "-" : String.valueOf(status.committedSeq()),
                    status == null ? "-" : String.valueOf(status.appliedSeq()),
                    status == null
                            ? (answer.mayBeRunning() ? "unknown: " : "unreachable: ") + answer.problem()
                            : "running: " + status.state() + " " + status.reason());
        });
        String cluster = survivors.get(0).membership().clusterName() + " ("
                + survivors.get(0).membership().clusterId() + ")";
        String contactNote = remaining.notContacted().isEmpty()
                ? ""
                : NEWLINE + "The other nodes were not contacted: " + remaining.notContacted();
        return "Cluster " + cluster + NEWLINE + NEWLINE + table.render() + contactNote;
    }

    private static String name(NodeId id, Map<NodeId, Member> membersById) {
        Member member = membersById.get(id);
        return member == null ? "?" : member.name();
    }

    /** Describes the plan and the possible data loss. */
    String describePlan(Recovery recovery) {
        Survivor chosen = recovery.chosen();
        int voters = chosen.members().voters().size();
        List<String> lines = new ArrayList<>();
        lines.add("");
        lines.add("Chosen: " + chosen.id() + (survivors.size() == 1 ? "" : ", which has the most recent Raft log")
                + ". The cluster continues from its transaction " + chosen.lastSeq() + ".");
        long unconfirmed = chosen.lastSeq() - chosen.committedSeq();
        if (unconfirmed > 0) {
            lines.add("Kept:   Transactions " + (chosen.committedSeq() + 1) + " to " + chosen.lastSeq()
                    + " are not known to be committed. The recovery commits them,");
            lines.add("        although their clients may not have received a confirmation.");
        } else if (unconfirmed < 0) {
            lines.add("LOST:   Transactions " + (chosen.lastSeq() + 1) + " to " + chosen.committedSeq()
                    + " were committed, but are missing from this Raft log, possibly after a power failure.");
        } else {
            lines.add("Kept:   All transactions in this Raft log are known to be committed.");
        }
        lines.add("Lost:   Any transaction that only the lost nodes stored. A commit needed " + (voters / 2 + 1)
                + " of the " + voters + " voters.");
        lines.add("        The number of such transactions is unknown. Compare the data with your"
                + " application's records.");
        lines.add("Voters: " + recovery.plan().voters() + ", in a cluster with a new ID.");
        lines.add("Gone:   " + recovery.lostMembers() + ". These nodes can rejoin only with empty data directories.");
        lines.add("        Do not start a majority of them with their old data where they cannot reach"
                + " the new cluster,");
        lines.add("        because they would continue as the old cluster.");
        remaining.results().forEach((id, answer) -> {
            if (answer.status() != null) {
                lines.add("        " + id
                        + " is running. After the recovery, stop it, empty its data directory and start it.");
            }
        });
        return String.join(NEWLINE, lines);
    }

    /** Describes the result and the next steps. */
    String describeResult(Recovery recovery) {
        return NEWLINE + "Done: " + recovery.plan().voters() + " now form the cluster "
                + recovery.plan().successor() + ", which replaces "
                + recovery.plan().former() + "." + NEWLINE + "Next: Start the recovered "
                + (survivors.size() == 1 ? "node" : "nodes") + " as usual, and check 'shareddb status'."
                + " Then start the other nodes one at a time, with empty data directories.";
    }
}
