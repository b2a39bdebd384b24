package io.shareddb.server.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks the links, the quoted examples and the length of the documents. */
class DocumentationTest {
    private static final Path ROOT = Path.of("..", "..");
    private static final int MAX_WORDS_OF_LIMITS = 1_500;
    private static final Pattern RELATIVE_LINK = Pattern.compile("]\\(([^)#:\\s]*)(?:#([^)\\s]+))?\\)");

    @Test
    void limitsStayShort() throws IOException {
        String page = Files.readString(ROOT.resolve("docs/reference/limits.md"));

        assertThat(Pattern.compile("\\S+").matcher(page).results().count())
                .as("the words of limits.md; details belong on the page of their feature")
                .isLessThanOrEqualTo(MAX_WORDS_OF_LIMITS);
    }

    @Test
    void linksLeadToExistingFilesAndHeadings() throws IOException {
        List<Path> pages = pages(ROOT);
        List<String> broken = new ArrayList<>();
        for (Path page : pages) {
            Matcher link = RELATIVE_LINK.matcher(prose(page));
            while (link.find()) {
                Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
                if (!Files.exists(target)
                        || (link.group(2) != null && !anchors(target).contains(link.group(2)))) {
                    broken.add(page + ": " + link.group());
                }
            }
        }

        assertThat(pages).contains(ROOT.resolve("docs/reference/limits.md"));
        assertThat(broken).isEmpty();
    }

    @Test
    void readmeQuotesTheEmbeddingExample() throws IOException {
        Matcher quote = Pattern.compile("(?s)```java\n(.*?)```").matcher(Files.readString(ROOT.resolve("README.md")));

        assertThat(quote.find()).isTrue();
        assertThat(Files.readString(Path.of("src/test/java/io/shareddb/server/examples/EmbeddedNode.java")))
                .containsIgnoringWhitespaces(quote.group(1));
    }

    @Test
    void guideShowsTheCompiledExample() throws IOException {
        String source = Files.readString(Path.of("src/test/java/io/shareddb/server/examples/OrdersIT.java"));
        // Surefire runs the guide's class in a plain project. Here it runs with the integration tests.
        String example = source.substring(source.indexOf("import ")).replace("OrdersIT", "OrdersTest");

        assertThat(Path.of("../../docs/how-to/test.md")).content().contains(example);
    }

    private static boolean hasPage(Path directory) {
        return Files.exists(directory.resolve("README.md")) || Files.exists(directory.resolve("DESIGN.md"));
    }

    /** Returns the pages of the modules, {@code docs} and {@code bench}, without entering build output or data. */
    private static List<Path> pages(Path directory) throws IOException {
        List<Path> pages = new ArrayList<>();
        boolean inDocs = directory.startsWith(ROOT.resolve("docs")) && !Files.exists(directory.resolve("pom.xml"));
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, "[!.]*")) {
            for (Path entry : entries) {
                if (entry.toString().endsWith(".md")) {
                    pages.add(entry);
                } else if (Files.isDirectory(entry) && (inDocs || hasPage(entry))) {
                    pages.addAll(pages(entry));
                }
            }
        }
        return pages;
    }

    private static List<String> anchors(Path page) throws IOException {
        return prose(page)
                .lines()
                .filter(line -> line.startsWith("#"))
                .map(line -> line.toLowerCase(Locale.ROOT)
                        .replaceAll("^#+ |[^\\w -]", "")
                        .replace(' ', '-'))
                .toList();
    }

    private static String prose(Path page) throws IOException {
        return Files.readString(page).replaceAll("(?s)```.*?```", "");
    }
}
