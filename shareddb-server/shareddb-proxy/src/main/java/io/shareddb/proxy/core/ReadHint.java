package io.shareddb.proxy.core;

import io.shareddb.proxy.config.Consistency;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The read requirements given in a statement comment: <code>/* shareddb: consistency=strong, min_seq=4711
 * *&#47;</code>.
 *
 * @param consistency the consistency level, or empty to use the session's level
 * @param minSeq the minimum sequence number that the read must see in addition to the session's minimum, or 0 for none
 */
public record ReadHint(Optional<Consistency> consistency, long minSeq) {
    /** The hint without requirements. */
    public static final ReadHint NONE = new ReadHint(Optional.empty(), 0);

    private static final Pattern COMMENT = Pattern.compile("/\\*\\s*shareddb:([^*]*)\\*/", Pattern.CASE_INSENSITIVE);
    private static final Pattern KEY_VALUE = Pattern.compile("\\b(\\w++)\\s*=\\s*(\\w+)");
    private static final Pattern SEQ = Pattern.compile("\\d{1,18}");

    /**
     * Parses the first hint comment in {@code sql}. A hint with an invalid part selects {@link Consistency#STRONG},
     * which satisfies any level or token that the client may have meant.
     */
    public static ReadHint of(CharSequence sql) {
        Matcher comment = COMMENT.matcher(sql);
        if (!comment.find()) {
            return NONE;
        }
        Optional<Consistency> consistency = Optional.empty();
        long minSeq = 0;
        Matcher pair = KEY_VALUE.matcher(comment.group(1));
        boolean valid = pair.replaceAll("").replace(',', ' ').isBlank();
        pair.reset();
        while (pair.find()) {
            String value = pair.group(2);
            if (pair.group(1).equalsIgnoreCase("consistency")) {
                consistency = Consistency.of(value);
                valid &= consistency.isPresent();
            } else if (pair.group(1).equalsIgnoreCase("min_seq")
                    && SEQ.matcher(value).matches()) {
                minSeq = Long.parseLong(value);
            } else {
                valid = false;
            }
        }
        return new ReadHint(valid ? consistency : Optional.of(Consistency.STRONG), minSeq);
    }
}
