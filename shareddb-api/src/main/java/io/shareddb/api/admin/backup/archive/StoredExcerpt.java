package io.shareddb.api.admin.backup.archive;

import io.shareddb.log.history.LogExcerpt.Span;
import io.shareddb.log.position.LogMark;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of an excerpt in the archive: {@code START-END-KEY-SETBACKSEQ-STARTSEQ-LASTSEQ-LASTMILLIS.log}. Names sort
 * by their start, and equal names mean equal entries.
 *
 * @param key the ID of the key that encrypted the excerpt
 */
record StoredExcerpt(Span span, String key) {
    private static final String MARK = "(\\d{18}-[0-9a-f]{16})-";
    private static final Pattern NAME =
            Pattern.compile(MARK + MARK + "(\\w+)-(\\d{1,18})-(x|\\d{1,18})-(\\d{1,18})-(\\d{1,18})\\.log");

    static Optional<StoredExcerpt> parse(String fileName) {
        return Optional.of(NAME.matcher(fileName))
                .filter(Matcher::matches)
                .map(name -> new StoredExcerpt(
                        new Span(
                                LogMark.parse(name.group(1)),
                                LogMark.parse(name.group(2)),
                                name.group(5).equals("x") ? Span.WITHIN_TRANSACTION : Long.parseLong(name.group(5)),
                                Long.parseLong(name.group(6)),
                                Long.parseLong(name.group(7)),
                                Long.parseLong(name.group(4))),
                        name.group(3)));
    }

    String fileName() {
        return span.start().text() + "-" + span.end().text() + "-" + key + "-" + span.setbackSeq() + "-"
                + (span.startsBetweenTransactions() ? String.valueOf(span.startSeq()) : "x") + "-" + span.lastSeq()
                + "-" + span.lastMillis() + ".log";
    }
}
