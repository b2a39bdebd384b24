package io.shareddb.node.config;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** Detects variables that are probably misspelled settings. Stateless. */
final class Misspelling {
    private static final int MIN_LENGTH = 7; // Shorter variables of other programs can be one edit away by chance.

    private static final int MIN_ALIAS_LENGTH = 8; // Applications have their own APP_PORT and DB_PORTS.

    private Misspelling() {}

    /**
     * Returns the setting whose name differs from {@code variable} by one edit, by two swapped letters, or only in case
     * and separators.
     */
    static Optional<Setting> findIntendedSetting(String variable) {
        String name = variable.startsWith(Setting.PREFIX) ? variable.substring(Setting.PREFIX.length()) : variable;
        return Arrays.stream(Setting.values())
                .filter(setting -> isSimilar(name, setting.name())
                        || setting.aliases().stream()
                                .anyMatch(alias -> alias.length() > MIN_ALIAS_LENGTH && isSimilar(name, alias)))
                .findFirst();
    }

    private static boolean isSimilar(String name, String settingName) {
        if (normalize(name).equals(normalize(settingName))) {
            return true;
        }
        return name.length() >= MIN_LENGTH && settingName.length() >= MIN_LENGTH && isWithinOneEdit(name, settingName);
    }

    private static String normalize(String name) {
        return name.replace("_", "").replace("-", "").replace(".", "").toUpperCase(Locale.ROOT);
    }

    private static boolean isWithinOneEdit(String a, String b) {
        int prefixLength = 0;
        while (prefixLength < a.length()
                && prefixLength < b.length()
                && a.charAt(prefixLength) == b.charAt(prefixLength)) {
            prefixLength++;
        }
        int endA = a.length();
        int endB = b.length();
        while (endA > prefixLength && endB > prefixLength && a.charAt(endA - 1) == b.charAt(endB - 1)) {
            endA--;
            endB--;
        }
        int differingA = endA - prefixLength;
        int differingB = endB - prefixLength;
        boolean swapped = differingA == 2
                && differingB == 2
                && a.charAt(prefixLength) == b.charAt(prefixLength + 1)
                && a.charAt(prefixLength + 1) == b.charAt(prefixLength);
        return swapped || (differingA <= 1 && differingB <= 1);
    }
}
