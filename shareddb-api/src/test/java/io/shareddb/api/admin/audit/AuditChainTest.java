package io.shareddb.api.admin.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.testing.GoldenFiles;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

class AuditChainTest {
    private static List<String> export() {
        List<String> lines = new ArrayList<>();
        String hash = AuditChain.START_HASH;
        for (int number = 1; number <= 4; number++) {
            String entry = "{\"number\":" + number + ",\"user\":\"root\"}";
            hash = AuditChain.hash(hash, entry);
            lines.add(hash + " " + entry);
        }
        return lines;
    }

    private static AuditChain.Result verify(List<String> lines) throws IOException {
        return AuditChain.verify(new StringReader(String.join("\n", lines) + "\n"));
    }

    @Test
    @ExtendWith(GoldenFiles.class)
    void entriesAreChainedAsBefore() throws IOException {
        GoldenFiles.assertBytes("audit-chain.txt", (String.join("\n", export()) + "\n").getBytes(UTF_8));
    }

    @Test
    void intactExportPassesVerification() throws Exception {
        AuditChain.Result result = verify(export());
        assertThat(result.problem()).isNull();
        assertThat(result.entries()).isEqualTo(4);
        assertThat(result.hash()).isEqualTo(export().get(3).substring(0, 64));
    }

    @Test
    void reportsEachKindOfTampering() throws Exception {
        List<String> altered = export();
        altered.set(1, altered.get(1).replace("root", "mira"));
        assertThat(verify(altered).problem()).startsWith("entry 2 was altered");
        List<String> removed = export();
        removed.remove(1);
        assertThat(verify(removed).problem()).isEqualTo("entry 2 is missing: entry 3 follows entry 1");
        List<String> added = export();
        added.add(2, "no entry");
        assertThat(verify(added).problem()).isEqualTo("the line after entry 2 is not a valid entry");
        List<String> rewritten = export();
        String entry = "{\"number\":2,\"user\":\"mira\"}";
        rewritten.set(1, AuditChain.hash(rewritten.get(0).substring(0, 64), entry) + " " + entry);
        assertThat(verify(rewritten))
                .isEqualTo(new AuditChain.Result(
                        2, rewritten.get(1).substring(0, 64), "entry 3 was altered, or an earlier entry was replaced"));
    }
}
