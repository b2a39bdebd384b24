package io.shareddb.api.v1.backup;

import io.shareddb.api.http.endpoint.Request;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The byte range that a {@code Range} header requests. A header that is malformed or has several ranges is ignored, and
 * the entire file is sent.
 *
 * @param from the offset of the first byte
 * @param to the offset after the last byte
 * @see <a href="https://www.rfc-editor.org/rfc/rfc9110#section-14">RFC 9110, section 14</a>
 */
record ByteRange(long from, long to) {
    private static final Pattern SYNTAX = Pattern.compile("bytes=(?:(\\d{1,18})-(\\d{1,18})?|-(\\d{1,18}))");

    static Optional<ByteRange> of(Request request, long size) {
        Matcher range = SYNTAX.matcher(request.query(Request.RANGE).orElse(""));
        if (!range.matches()) {
            return Optional.empty();
        }
        long from = range.group(3) == null
                ? Long.parseLong(range.group(1))
                : Math.max(0, size - Long.parseLong(range.group(3)));
        long to = range.group(2) == null ? size : Math.min(size, Long.parseLong(range.group(2)) + 1);
        if (from >= to) {
            throw new ProblemException(
                    new Problem(416, "bad-range", "Range not satisfiable", "the file has " + size + " bytes"));
        }
        return Optional.of(new ByteRange(from, to));
    }
}
