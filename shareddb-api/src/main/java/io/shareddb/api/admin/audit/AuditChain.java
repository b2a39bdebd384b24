package io.shareddb.api.admin.audit;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.engine.metadata.MetadataStore.AuditRecords;
import io.shareddb.log.io.Sha256;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the hash chain of the audit log. Each entry's hash depends on its text and on the previous hash, so
 * altering, removing or inserting an entry invalidates all later hashes. Not thread-safe.
 *
 * <p>An export has one line per entry and can be verified independently:
 *
 * <pre>
 * SHA-256(previous hash, line feed, entry) as hex | space | entry as JSON
 * </pre>
 *
 * <p>An export cannot reveal that the newest entries are missing, or that the entire chain was replaced. To detect
 * that, compare the last hash with one that you saved or that a node reports.
 */
public final class AuditChain {
    /** The hash that precedes the first entry. */
    static final String START_HASH = AuditRecords.START_HASH;

    private String lastHash = START_HASH;
    private long entries;

    private @Nullable String problem;

    /**
     * The result of a verification.
     *
     * @param entries the number of intact entries
     * @param hash the hash of the last intact entry
     * @param problem the defect of the next entry; null if all entries are intact
     */
    public record Result(
            long entries, String hash, @Nullable String problem) {}

    /** Verifies an exported audit log. */
    public static Result verify(Reader export) throws IOException {
        AuditChain chain = new AuditChain();
        BufferedReader lines = new BufferedReader(export);
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            int separator = line.indexOf(' ');
            if (!chain.add(line.substring(0, Math.max(0, separator)), line.substring(separator + 1))) {
                break;
            }
        }
        return chain.result();
    }

    static String hash(String previousHash, String entry) {
        return Sha256.hex(previousHash + "\n" + entry);
    }

    /**
     * Verifies the next entry and adds it to the chain. Returns false if the entry is out of sequence or its hash does
     * not match.
     */
    boolean add(String hash, String entry) {
        long entryNumber = parseNumber(entry);
        if (entryNumber != entries + 1) {
            problem = entryNumber < 0
                    ? "the line after entry " + entries + " is not a valid entry"
                    : "entry " + (entries + 1) + " is missing: entry " + entryNumber + " follows entry " + entries;
        } else if (!hash(lastHash, entry).equals(hash)) {
            problem = "entry " + entryNumber + " was altered, or an earlier entry was replaced";
        } else {
            lastHash = hash;
            entries++;
            return true;
        }
        return false;
    }

    private static long parseNumber(String entry) {
        try {
            return ClusterJson.mapper().readTree(entry).path("number").asLong(-1);
        } catch (JsonProcessingException e) {
            return -1;
        }
    }

    Result result() {
        return new Result(entries, lastHash, problem);
    }
}
