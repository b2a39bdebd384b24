package io.shareddb.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A page of {@code docs/reference} that is generated from a template in the test resources. */
final class GeneratedPage {
    private static final String WRITE_PROPERTY = "shareddb.docs.write";

    private GeneratedPage() {}

    /**
     * Asserts that the committed page equals the generated text. With {@code -Dshareddb.docs.write=true}, this method
     * writes the page first.
     *
     * @param replacements the text for each placeholder of the template, keyed by the name between its double braces
     */
    static void verify(String name, Class<?> test, Map<String, String> replacements) throws IOException {
        String command = "mvn test -pl :shareddb-launcher -am -Dtest=" + test.getSimpleName()
                + " -Dsurefire.failIfNoSpecifiedTests=false -D" + WRITE_PROPERTY + "=true";
        String text = template(name);
        for (Map.Entry<String, String> replacement : replacements.entrySet()) {
            text = text.replace(
                    "{{" + replacement.getKey() + "}}", replacement.getValue().strip());
        }
        text += "\n<!-- This page is generated from the code and from " + name + ".template. To update it, run:\n"
                + command + " -->\n";

        Path page = Path.of("..", "..", "docs", "reference", name);
        if (Boolean.getBoolean(WRITE_PROPERTY)) {
            Files.writeString(page, text);
        }
        assertThat(page)
                .as("%s is out of date. Run: %s", name, command)
                .usingCharset(StandardCharsets.UTF_8)
                .hasContent(text);
    }

    private static String template(String name) throws IOException {
        try (InputStream in = Objects.requireNonNull(GeneratedPage.class.getResourceAsStream(name + ".template"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Returns a Markdown table, or an empty string if there are no rows. */
    static String table(List<String> headings, List<List<String>> rows) {
        if (rows.isEmpty()) {
            return "";
        }
        StringBuilder table = new StringBuilder(row(headings))
                .append("|---".repeat(headings.size()))
                .append("|\n");
        rows.forEach(cells -> table.append(row(cells)));
        return table.append('\n').toString();
    }

    private static String row(List<String> cells) {
        return "| "
                + String.join(
                        " | ",
                        cells.stream().map(cell -> cell.replace("|", "\\|")).toList()) + " |\n";
    }

    static String code(String text) {
        return text.isEmpty() ? "" : "`" + text + "`";
    }

    /** Formats the quoted commands, options, variables and paths of a plain help text as code. */
    static String markdown(String plain) {
        return plain.replaceAll(
                "(?<!\\w)'([^']+)'(?!\\w)"
                        + "|(?<![\\w-])((?:--[a-z]|\\$[A-Z]|[A-Z0-9]+_[A-Z]|~/|\\./|\\w+://)"
                        + "(?:[^\\s,()]*[\\w/])?)",
                "`$1$2`");
    }
}
