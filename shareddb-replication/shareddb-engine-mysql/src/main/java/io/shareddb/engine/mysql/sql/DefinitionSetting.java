package io.shareddb.engine.mysql.sql;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A session variable that shapes definitions, or the values that they compute, and that a query event does not carry.
 * Appliers have its global value. Not every engine knows each of them.
 */
public enum DefinitionSetting {
    BLOCK_ENCRYPTION_MODE("\\bAES_(EN|DE)CRYPT\\b"),
    /** Appliers check a new constraint whatever the event says. */
    CHECK_CONSTRAINT_CHECKS,
    DEFAULT_REGEX_FLAGS("\\b(REGEXP|RLIKE)"),
    DEFAULT_WEEK_FORMAT("\\bWEEK\\s*([(](?![^(),]*,)|FROM\\b)"),
    DIV_PRECISION_INCREMENT("(?<![*])/(?![*])"),
    ENFORCE_STORAGE_ENGINE,
    INNODB_COMPRESSION_DEFAULT,
    INNODB_DEFAULT_ENCRYPTION_KEY_ID,
    INNODB_FT_ENABLE_STOPWORD("\\bFULLTEXT\\b"),
    INNODB_FT_USER_STOPWORD_TABLE("\\bFULLTEXT\\b"),
    OLD_MODE("\\b_?utf8(\\b|_)"),
    OLD_PASSWORDS("\\b(PASSWORD\\s*[(]|IDENTIFIED\\s+BY\\b)");

    private final @Nullable Pattern use;

    DefinitionSetting() {
        this.use = null;
    }

    DefinitionSetting(String use) {
        this.use = Pattern.compile(use, Pattern.CASE_INSENSITIVE);
    }

    /** The variable's name in lower case. */
    public String variable() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** A regular expression for what depends on it in a definition; empty if the text does not show that. */
    public Optional<String> use() {
        return Optional.ofNullable(use).map(Pattern::pattern);
    }

    /** Whether {@code code}, a text without strings and comments, depends on it. */
    public boolean shapes(String code) {
        return use != null && use.matcher(code).find();
    }

    /** An SQL condition: the session has the value that appliers have. */
    public String isGlobal() {
        return "@@" + variable() + "<=>@@GLOBAL." + variable();
    }
}
