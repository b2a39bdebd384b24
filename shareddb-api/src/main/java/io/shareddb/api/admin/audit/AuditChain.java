package io.shareddb.api.admin.audit;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.shareddb.api.admin.metadata.AuditRecords;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.protocol.auth.Digests;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;
import org.jspecify.annotations.Nullable;

/**
 * Checks that entries are those that were written: each has a hash that depends on its text and on the hash of the one
 * before it, so none can be altered, removed or added in between without all that follow. One thread.
 *
 * <p>An export has a line for each entry, which anybody can check:
 *
 * <pre>SHA-256(hash before it, line feed, entry) as hex | blank | entry as JSON</pre>
 *
 * <p>What an export cannot show is that the newest entries are missing, or that somebody made a whole new one: compare
 * the last hash with one that you have kept, or that a node tells.
 */
public final class AuditChain {
    /** Before the first entry. */
    static final String START = AuditRecords.START_HASH;

    private String last = START;
    private long entries;
    private long number;
    private @Nullable String problem;

    /**
     * What came out.
     *
     * @param entries that are as they were written
     * @param hash of the last of them
     * @param problem what is wrong with the one behind it; null if all are right
     */
    public record Result(
            long entries, String hash, @Nullable String problem) {}

    /** Reads an export. */
    public static Result verify(Reader export) throws IOException {
        AuditChain chain = new AuditChain();
        BufferedReader lines = new BufferedReader(export);
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            int blank = line.indexOf(' ');
            if (!chain.add(line.substring(0, Math.max(0, blank)), line.substring(blank + 1))) {
                break;
            }
        }
        return chain.result();
    }

    static String hash(String before, String entry) {
        return Digests.sha256Hex(before + "\n" + entry);
    }

    /** The next entry; false if it is not what was written. */
    boolean add(String hash, String entry) {
        long next = number(entry);
        if (next != number + 1) {
            problem = next < 0
                    ? "the line after entry " + number + " is not a valid entry"
                    : "entry " + (number + 1) + " is missing: entry " + next + " follows entry " + number;
        } else if (!hash(last, entry).equals(hash)) {
            problem = "entry " + next + " was altered, or an earlier entry was replaced";
        } else {
            last = hash;
            number = next;
            entries++;
            return true;
        }
        return false;
    }

    private static long number(String entry) {
        try {
            return ClusterJson.mapper().readTree(entry).path("number").asLong(-1);
        } catch (JsonProcessingException e) {
            return -1;
        }
    }

    Result result() {
        return new Result(entries, last, problem);
    }
}
