package io.shareddb.engine.postgresql.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.postgresql.query.PsqlScript.Command;
import io.shareddb.engine.postgresql.query.PsqlScript.Kind;
import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import org.junit.jupiter.api.Test;

class PsqlScriptTest {
    @Test
    void nestedSemicolonsDoNotEndAStatementAtAnyBufferBoundary() throws IOException {
        List<String> statements = List.of(
                "SELECT ';\\', E'\\';', \";\" /* /* ; */ ; */ -- ;\n;",
                "DO $body$ $$; " + "x;".repeat(900) + " $body$;",
                "CREATE RULE r AS ON INSERT TO t DO (SELECT 1; SELECT 2);",
                "CREATE PROCEDURE p() BEGIN ATOMIC SELECT CASE WHEN true THEN 1 END; END;",
                "BEGIN;");
        PsqlScript script =
                new PsqlScript(new StringReader(String.join("\n", statements).repeat(500)));
        for (int i = 0; i < 500; i++) {
            for (String sql : statements) {
                assertThat(script.next(true)).isEqualTo(new Command(Kind.SQL, sql));
            }
        }
        assertThat(script.next(true)).isNull();
    }

    @Test
    void dumpHasMetaCommandsAndCopyData() throws IOException {
        PsqlScript script =
                new PsqlScript(new StringReader("-- dump\n\\restrict k\nCOPY t FROM stdin;\n1\tit's\n\n\\.\nSELECT 1"));
        assertThat(script.next(true)).isEqualTo(new Command(Kind.META, "\\restrict k"));
        assertThat(script.next(true)).isEqualTo(new Command(Kind.COPY, "COPY t FROM stdin;"));
        assertThat(script.nextRow()).isEqualTo("1\tit's\n");
        assertThat(script.nextRow()).isEqualTo("\n");
        assertThat(script.nextRow()).isNull();
        assertThat(script.next(true)).isEqualTo(new Command(Kind.SQL, "SELECT 1"));
        assertThat(script.line()).isEqualTo(7);
    }

    @Test
    void truncatedCopyDataIsAnError() throws IOException {
        PsqlScript script = new PsqlScript(new StringReader("COPY t FROM stdin;\n"));
        script.next(true);
        assertThatThrownBy(script::nextRow).hasMessageContaining("ends within the data");
    }

    @Test
    void statementMayReachTheLimit() throws IOException {
        String statement = "SELECT '" + "x".repeat(PsqlScript.MAX_COMMAND_CHARS - 4096) + "';";
        PsqlScript script = new PsqlScript(new StringReader(statement + "SELECT 2;"));

        assertThat(script.next(true)).matches(command -> command.text().equals(statement), "is the long statement");
        assertThat(script.next(true)).isEqualTo(new Command(Kind.SQL, "SELECT 2;"));
    }

    @Test
    void unterminatedStringEndsAtTheLimit() {
        PsqlScript script = new PsqlScript(new StringReader("SELECT '" + "x".repeat(2 * PsqlScript.MAX_COMMAND_CHARS)));

        assertThatThrownBy(() -> script.next(true)).hasMessageContaining((PsqlScript.MAX_COMMAND_CHARS >> 20) + " MiB");
    }
}
