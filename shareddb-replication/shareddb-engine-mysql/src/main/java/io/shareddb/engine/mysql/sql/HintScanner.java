package io.shareddb.engine.mysql.sql;

import java.util.List;

/** Checks quickly whether a text contains any of a fixed set of words, ignoring case. Immutable. */
public final class HintScanner {
    // Indexed by the first two characters of a word, 7 bits each.
    private final boolean[] prefixes = new boolean[1 << 14];
    private final String[][] wordsByFirstCharacter = new String[1 << 7][];

    /**
     * Creates a scanner.
     *
     * @param words lower-case ASCII words of at least two characters
     */
    public HintScanner(List<String> words) {
        for (String word : words) {
            prefixes[word.charAt(0) << 7 | word.charAt(1)] = true;
            wordsByFirstCharacter[word.charAt(0)] = words.stream()
                    .filter(other -> other.charAt(0) == word.charAt(0))
                    .toArray(String[]::new);
        }
    }

    /** Returns whether {@code text} contains one of the words. */
    public boolean occursIn(CharSequence text) {
        int length = text.length();
        int previous = 0;
        for (int i = 0; i < length; i++) {
            char c = text.charAt(i);
            int lower = c >= 'A' && c <= 'Z' ? c + 32 : c < 0x80 ? c : 0;
            if (prefixes[previous << 7 | lower] && hasWordAt(text, i - 1)) {
                return true;
            }
            previous = lower;
        }
        return false;
    }

    private boolean hasWordAt(CharSequence text, int start) {
        for (String word : wordsByFirstCharacter[lower(text.charAt(start))]) {
            if (start + word.length() <= text.length()) {
                int i = 0;
                while (i < word.length() && lower(text.charAt(start + i)) == word.charAt(i)) {
                    i++;
                }
                if (i == word.length()) {
                    return true;
                }
            }
        }
        return false;
    }

    private static char lower(char c) {
        return c >= 'A' && c <= 'Z' ? (char) (c + 32) : c;
    }
}
