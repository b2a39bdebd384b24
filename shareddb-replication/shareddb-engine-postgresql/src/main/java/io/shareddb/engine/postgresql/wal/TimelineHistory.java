package io.shareddb.engine.postgresql.wal;

import java.security.SecureRandom;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The history file of a timeline, which lists the ancestors and the points at which they ended. Immutable.
 *
 * <pre>
 * # shareddb timeline 1-5be0c1aa
 * 1    0/16B3740    no recovery target specified
 * # shareddb timeline 2-9f2c41d7
 * </pre>
 *
 * <p>The comments hold the tags. PostgreSQL ignores comments but copies them to each descendant, so the tags accompany
 * the data through promotions, base backups and rewinds. The operator also creates such a file for timeline 1.
 */
public final class TimelineHistory {
    private static final String TAG_PREFIX = "# shareddb timeline ";
    private static final Pattern SWITCH = Pattern.compile("\\s*(\\d{1,9})\\s+(\\p{XDigit}{1,8}/\\p{XDigit}{1,8})\\b");

    private final int number;
    private final String text;
    private final Map<Integer, Timeline> tagged = new HashMap<>();
    private final NavigableMap<Long, Integer> ancestorsByEnd = new TreeMap<>();

    /**
     * Parses the history file of timeline {@code number}.
     *
     * @throws IllegalArgumentException if a tag is malformed
     */
    public TimelineHistory(int number, String text) {
        this.number = number;
        this.text = text;
        text.lines().forEach(line -> {
            Matcher entry = SWITCH.matcher(line);
            if (entry.lookingAt()) {
                ancestorsByEnd.putIfAbsent(WalPosition.parseLsn(entry.group(2)), Integer.valueOf(entry.group(1)));
            } else if (line.startsWith(TAG_PREFIX)) {
                Timeline timeline = Timeline.parse(line.substring(TAG_PREFIX.length()));
                tagged.put(timeline.number(), timeline);
            }
        });
    }

    public String text() {
        return text;
    }

    /** Returns the timeline that this file describes. */
    public Timeline timeline() {
        return timeline(number);
    }

    private Timeline timeline(int id) {
        return tagged.getOrDefault(id, new Timeline(id, 0));
    }

    /** Returns the position at which this timeline left its parent. Its LSN is 0 if there is no parent. */
    public WalPosition fork() {
        return positionAt(ancestorsByEnd.isEmpty() ? 0 : ancestorsByEnd.lastKey());
    }

    /** Returns the position with this LSN, on this timeline or on the ancestor that wrote the preceding byte. */
    public WalPosition positionAt(long lsn) {
        Map.Entry<Long, Integer> ancestor = ancestorsByEnd.ceilingEntry(lsn);
        return new WalPosition(timeline(ancestor == null ? number : ancestor.getValue()), lsn);
    }

    /** Returns whether {@code position} lies on this timeline or on the part of an ancestor that leads to it. */
    public boolean passesThrough(WalPosition position) {
        return positionAt(position.lsn()).equals(position);
    }

    /** Returns a copy in which this timeline has a new random tag. */
    TimelineHistory withNewTag() {
        Timeline timeline = new Timeline(number, new SecureRandom().nextInt() | 1);
        return new TimelineHistory(
                number, text + (text.isEmpty() || text.endsWith("\n") ? "" : "\n") + TAG_PREFIX + timeline + "\n");
    }
}
