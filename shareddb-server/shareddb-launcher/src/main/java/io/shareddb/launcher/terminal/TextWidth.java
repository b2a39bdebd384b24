package io.shareddb.launcher.terminal;

/** Measures, pads and sanitizes text for a terminal. Stateless. */
final class TextWidth {
    private TextWidth() {}

    /**
     * Returns the display width in columns. East Asian characters and emoji take two columns, and combining marks take
     * none.
     */
    static int of(String text) {
        return text.codePoints().map(TextWidth::of).sum();
    }

    private static int of(int codePoint) {
        if (codePoint < 0x300) {
            return 1;
        }
        int type = Character.getType(codePoint);
        if (type == Character.NON_SPACING_MARK || type == Character.ENCLOSING_MARK || type == Character.FORMAT) {
            return 0;
        }
        boolean wide = (codePoint >= 0x1100 && codePoint <= 0x115f)
                || (codePoint >= 0x2e80 && codePoint <= 0xa4cf)
                || (codePoint >= 0xac00 && codePoint <= 0xd7a3)
                || (codePoint >= 0xf900 && codePoint <= 0xfaff)
                || (codePoint >= 0xfe30 && codePoint <= 0xfe6f)
                || (codePoint >= 0xff00 && codePoint <= 0xff60)
                || (codePoint >= 0x1f300 && codePoint <= 0x1faff)
                || (codePoint >= 0x20000 && codePoint <= 0x3fffd);
        return wide ? 2 : 1;
    }

    /** Replaces tabs with spaces, and other control characters except line feeds with {@code ?}. */
    static String sanitize(String text) {
        if (text.chars().noneMatch(c -> c != '\n' && Character.isISOControl(c))) {
            return text;
        }
        return text.replace("\t", "    ").replaceAll("[\\p{Cc}&&[^\n]]", "?");
    }

    /**
     * Pads {@code text} with spaces to {@code width} columns.
     *
     * @param alignRight whether to right-align the text, as for numbers
     */
    static String pad(String text, int width, boolean alignRight) {
        String padding = " ".repeat(Math.max(0, width - of(text)));
        return alignRight ? padding + text : text + padding;
    }
}
