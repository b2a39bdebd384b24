package io.shareddb.engine.postgresql.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigurationReaderTest {
    private final ConfigurationReader reader = new ConfigurationReader();
    private final Path data;

    ConfigurationReaderTest(@TempDir Path data) {
        this.data = data;
    }

    private void read(String text) throws IOException {
        reader.read(Files.writeString(data.resolve("postgresql.conf"), text));
    }

    @Test
    void valuesMayBeQuotedAndNeedNoEqualsSign() throws IOException {
        read("""
                # work_mem = 1MB
                TimeZone=Europe/Berlin# a comment
                  jit off
                log_line_prefix = 'a''b\\'c # \\101$ ' # it's a comment
                search_path = ''
                """);
        assertThat(reader.values())
                .isEqualTo(Map.of(
                        "timezone", "Europe/Berlin",
                        "jit", "off",
                        "log_line_prefix", "a'b'c # A$ ",
                        "search_path", ""));
        assertThat(reader.problems()).isEmpty();
    }

    @Test
    void includesApplyInTheirPlaceAndInTheOrderOfTheirNames() throws IOException {
        Path folder = Files.createDirectory(data.resolve("conf.d"));
        Files.writeString(folder.resolve("2.conf"), "a = 2\ninclude 'nested'");
        Files.writeString(folder.resolve("1.conf"), "a = 1\nb = 1");
        Files.writeString(folder.resolve("nested"), "c = 3");
        Files.writeString(folder.resolve(".hidden.conf"), "d = 4");
        read("a = 0\ninclude_dir 'conf.d'\ninclude_if_exists 'absent'\nb = 5");
        assertThat(reader.values()).isEqualTo(Map.of("a", "2", "b", "5", "c", "3"));
        assertThat(reader.problems()).isEmpty();
    }

    @Test
    void unreadablePartsAreReportedWithoutTheirContent() throws IOException {
        read("include 'absent'\nprimary_conninfo = 'password=secret\na = 1");
        assertThat(reader.values()).isEqualTo(Map.of("a", "1"));
        assertThat(reader.problems()).hasSize(2).noneMatch(problem -> problem.contains("secret"));
    }

    @Test
    void fileThatIncludesItselfEnds() throws IOException {
        read("include 'postgresql.conf'");
        assertThat(reader.problems()).singleElement().asString().contains("levels deep");
    }
}
