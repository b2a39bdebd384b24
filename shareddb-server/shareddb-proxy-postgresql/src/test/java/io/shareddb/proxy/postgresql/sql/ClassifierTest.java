package io.shareddb.proxy.postgresql.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.postgresql.catalog.StoredCode;
import io.shareddb.proxy.core.SwitchoverHold;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClassifierTest {
    private static SqlStatement classify(String sql) {
        byte[] bytes = sql.getBytes(UTF_8);
        return Classifier.classify(bytes, 0, bytes.length, Classifier.Syntax.STANDARD);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT count(*), lower(name) FROM t WHERE id IN (1, 2) GROUP BY 2",
                "WITH x(a) AS (VALUES (1)) TABLE x",
                "SELECT 'a; DELETE', $q$ $$; DELETE $q$, E'\\'; DELETE', \"update\" /* /* */ ; DELETE */ -- ; DELETE",
                "SELECT current_setting('app.tenant')",
                "SELECT * FROM t FOR NO KEY UPDATE"
            })
    void plainReadHasNoOtherEffect(String sql) {
        assertThat(classify(sql).effects()).isEqualTo(Effects.of(Effect.READS, Effect.QUERIES));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            SELECT '\\'; DELETE FROM t                        | WRITES
            WITH x AS (UPDATE t SET a = 1) SELECT 1          | WRITES
            SELECT ### 1                                     | READS
            SET a.the_engine_truncates_each_identifier_that_has_more_than_63_bytes = 1 | HIDES_STATE
            SET seed = 0                                     | OUTLASTS_DISCARD
            SELECT 1 INTO t                                  | WRITES
            SELECT "nextval" /* */ ('s')                     | CALLS
            SELECT pg_try_advisory_xact_lock(1)              | LOCKS
            SELECT set_config('synchronous_commit'::text, 'off', true)             | ASSIGNS_UNKNOWN
            UPDATE pg_settings SET setting = 'off' WHERE name = 'synchronous_commit' | ASSIGNS_UNKNOWN
            CREATE FUNCTION f() RETURNS void AS 'SET LOCAL synchronous_commit = off' | EXPOSES_COMMITS
            SELECT pg_advisory_lock(1)                       | CHANGES_STATE
            SELECT isn_weak(true)                            | OUTLASTS_DISCARD
            LOCK t                                           | BLOCKS_READERS
            LOCK TABLE a, b IN ACCESS EXCLUSIVE MODE NOWAIT  | BLOCKS_READERS
            `DO $$BEGIN EXECUTE 'SELECT pg_cancel' || '_backend(1)'; END$$`          | EXPOSES_COMMITS
            DECLARE c CURSOR WITH HOLD FOR SELECT 1          | CHANGES_STATE
            SELECT set_config($1, $2, false)                 | HIDES_STATE
            SELECT set_config($1, $2, true)                  | EVADES_QUORUM
            SET U&"synchronous\\005fcommit" = off             | EVADES_QUORUM
            UPDATE pg_settings SET setting = 'off'           | EVADES_QUORUM
            BEGIN; INSERT INTO t VALUES (1); END             | COMMITS
            PREPARE TRANSACTION 'a'                          | COMMITS
            COPY t (a) FROM stdin                            | COPIES_IN
            SELECT pg_catalog.pg_cancel_backend(1)           | EXPOSES_COMMITS
            DROP DATABASE a WITH (FORCE)                     | EXPOSES_COMMITS
            SELECT set_config('synchronous_commit', $1, $2)  | EXPOSES_COMMITS
            DO $$ BEGIN SET synchronous_commit = 0; END $$   | EXPOSES_COMMITS
            DO $$ BEGIN SET client_min_messages = error; COMMIT; END $$              | EXPOSES_COMMITS
            """)
    void effectIsFound(String sql, Effect effect) {
        assertThat(classify(sql).has(effect)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DO $$ BEGIN EXECUTE 'GRANT pg_execute_server_program TO a'; END $$",
                "CREATE USER mapping IN ROLE pg_execute_server_program",
                "DROP ROLE mapping, shareddb_read",
                "CREATE USER a IN ROLE pg_read_server_files",
                "GRANT U&\"shareddb\\005fmetadata\" TO a",
                "ALTER USER shareddb_metadata PASSWORD 'a'",
                "COPY t TO PROGRAM 'cat'",
                "DROP DATABASE shareddb",
                "ALTER DATABASE \"shareddb\" OWNER TO a",
                "DROP DATABASE IF EXISTS shareddb",
                "CREATE TABLESPACE a LOCATION '/a'",
                "ALTER SUBSCRIPTION a SET (synchronous_commit = off)",
                "SELECT 1; ALTER SYSTEM SET fsync = off",
                "SELECT pg_promote()"
            })
    void escapeIsRefused(String sql) {
        assertThat(classify(sql).refusal()).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET synchronous_commit = remote_apply",
                "UPDATE servers SET synchronous_commit = 'off'",
                "CREATE USER MAPPING FOR a SERVER shareddb_other",
                "DROP USER MAPPING IF EXISTS FOR a SERVER shareddb_other",
                "DROP DATABASE IF EXISTS shareddb_test",
                "GRANT ALL ON DATABASE shareddb_test TO a",
                "COPY (SELECT * FROM program) TO STDOUT"
            })
    void similarStatementIsAllowed(String sql) {
        assertThat(classify(sql).refusal()).isNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            BEGIN; set LOCAL "Synchronous_Commit" TO 'Local'    | BEGIN; set LOCAL "Synchronous_Commit" TO 'on'
            SELECT set_config('synchronous_commit', '0', true)  | SELECT set_config('synchronous_commit', 'on', true)
            SELECT pg_cancel_backend(1); UPDATE t SET synchronous_commit = 0           |
            DO $$ BEGIN NULL; SET synchronous_commit = off; END $$                     |
            CREATE VIEW v AS SELECT set_config('synchronous_commit', 'off', true)      |
            SELECT pg_cancel_backend(1), '; SET synchronous_commit = off'              |
            SELECT 1; create /**/ Unlogged table t ()           | SELECT 1; create /**/          table t ()
            ALTER TABLE t SET UNLOGGED, ADD unlogged int        | ALTER TABLE t SET   LOGGED, ADD unlogged int
            UPDATE t SET unlogged = 'CREATE UNLOGGED TABLE t ()'                       |
            SELECT 1 INTO UNLOGGED t                            | SELECT 1 INTO          t
            SELECT a INTO unlogged FROM t                                              |
            DO $$ BEGIN CREATE UNLOGGED TABLE t (); END $$      | DO $$ BEGIN CREATE          TABLE t (); END $$
            DO 'BEGIN INSERT INTO t VALUES (''CREATE UNLOGGED TABLE''); END'           |
            CREATE TABLE unlogged (unlogged int)                                       |
            """)
    void onlyPlainAssignmentsAndDefinitionsAreRewritten(String sql, @Nullable String expected) {
        byte[] body = Rewrites.apply(classify(sql), (sql + "\0").getBytes(UTF_8), 0, Classifier.Syntax.STANDARD);
        assertThat(new String(body, UTF_8)).isEqualTo((expected == null ? sql : expected) + "\0");
    }

    @Test
    void triggerPassesItsEffectsToWritesOnly() {
        CatalogEffects catalog = new CatalogEffects.Builder()
                .add(new StoredCode("add_row", StoredCode.Use.CALL, "INSERT INTO \"Tä b\" VALUES (1)"))
                .add(new StoredCode("\"Tä b\"", StoredCode.Use.WRITE, "SELECT note()"))
                .add(new StoredCode("note", StoredCode.Use.CALL, "BEGIN SET app.a = 1; END"))
                .build();
        assertThat(catalog.of(classify("SELECT add_row()")).has(Effect.HIDES_STATE))
                .isTrue();
        assertThat(catalog.of(classify("TABLE \"Tä b\""))).isEqualTo(Effects.of(Effect.READS, Effect.QUERIES));
    }

    @Test
    void incompleteNameOfASettingHidesState() {
        SqlStatement block = classify("DO $$BEGIN EXECUTE 'SET app.' || quote_ident(n) || ' = 5'; END$$");
        assertThat(block.has(Effect.HIDES_STATE)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "BEGIN EXECUTE $1; END",
                "BEGIN RETURN QUERY EXECUTE (SELECT text FROM jobs); END",
                "BEGIN EXECUTE 'SET ' || assignment; END",
                "BEGIN EXECUTE format('SELECT %I(1)', name); END",
                "BEGIN EXECUTE format('SELECT FROM pg_catalog.%s(1)', name); END",
                "BEGIN EXECUTE format('DO %L', code); END",
                "BEGIN EXECUTE replace('SELECT x', 'x', argument); END",
                "BEGIN IF a THEN argument := 'SELECT 1'; END IF; EXECUTE argument; END",
                "DECLARE q text := 'SELECT 1'; BEGIN SELECT 1, text INTO n, q FROM jobs; EXECUTE q; END",
                "DECLARE q text := 'SELECT 1; '; BEGIN q := q || argument; EXECUTE q; END",
                "BEGIN EXECUTE 'SELECT ' || columns; EXECUTE $1; END",
                "DECLARE q text; BEGIN FOREACH q IN ARRAY $1 LOOP EXECUTE q; END LOOP; END",
                "SELECT query_to_xml(text, true, true, '') FROM jobs",
                "SELECT * FROM crosstab('SELECT 1', $1) AS c(a int)"
            })
    void computedSqlMayDoAnything(String body) {
        assertThat(Classifier.classifyBody(body).effects().within(Effects.UNIDENTIFIED))
                .isEqualTo(Effects.UNIDENTIFIED);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "BEGIN EXECUTE format('INSERT INTO %I.%I (a) VALUES ($1)', s, TG_TABLE_NAME || '_log') USING 1; END",
                "BEGIN EXECUTE 'INSERT INTO log_' || to_char(now(), 'YYYY') || ' SELECT $1.*' USING NEW; END",
                "BEGIN EXECUTE 'UPDATE ' || t::text || ' SET ' || quote_ident(c) || ' = ' || quote_literal(v); END",
                "BEGIN EXECUTE format('SELECT max(%1$I) ' || 'FROM %2$s WHERE a = ''%3$s''', c, t, v) INTO n; END",
                "BEGIN EXECUTE E'SELECT 1\\n'\n 'FROM t'; END",
                "DECLARE q text; BEGIN q := format('TRUNCATE %I', t); q := q || ' CASCADE'; EXECUTE q; END",
                "BEGIN GRANT EXECUTE ON FUNCTION f TO a; CREATE TRIGGER a AFTER INSERT ON t EXECUTE FUNCTION f(); END",
                "SELECT query_to_xml(format('SELECT count(*) FROM %I', name), true, true, '') FROM tables",
                "SELECT * FROM crosstab('SELECT 1', $$SELECT 2$$) AS c(a int)",
                "SELECT set_config('app.' || name, value, true), pg_settings.name FROM t, pg_catalog.pg_settings",
                "BEGIN FOR r IN EXECUTE 'SELECT ' || columns LOOP END LOOP; END",
                "BEGIN EXECUTE format('DELETE FROM t WHERE %s', condition); END",
                "DECLARE q text := 'SELECT 1 FROM t'; BEGIN q := q || ' LIMIT ' || n; EXECUTE q; END",
                "LOCK t IN ACCESS SHARE MODE"
            })
    void ordinaryCodeNeitherPinsNorSlowsASession(String body) {
        Effects costly =
                Effects.of(Effect.HIDES_STATE, Effect.EXPOSES_COMMITS, Effect.ASSIGNS_UNKNOWN, Effect.BLOCKS_READERS);
        assertThat(Classifier.classifyBody(body).effects().within(costly)).isEqualTo(Effects.NONE);
    }

    @Test
    void stringThatMayBecomeAFragmentCounts() {
        String body = "DECLARE c text := 'pg_cancel_backend(pid)'; BEGIN EXECUTE 'SELECT FROM t WHERE ' || c; END";

        assertThat(Classifier.classifyBody(body).has(Effect.EXPOSES_COMMITS)).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            true  | SELECT last_value FROM %I
            false | SELECT last_value(a) OVER () FROM %I
            false | SELECT count(*) FROM %I
            """)
    void sequenceWithAComputedNameNeedsThePrimary(boolean expected, String query) {
        String body = "BEGIN EXECUTE format('" + query + "', $1); END";
        CatalogEffects catalog = new CatalogEffects.Builder()
                .add(new StoredCode("peek", StoredCode.Use.CALL, body))
                .build();

        assertThat(catalog.of(classify("SELECT peek('s')")).has(Effect.NEEDS_PRIMARY))
                .isEqualTo(expected);
    }

    @Test
    void computedNameOfATableHasTheEffectsOfAllTablesButNotOfAllRoutines() {
        CatalogEffects.Builder catalog = new CatalogEffects.Builder()
                .add(new StoredCode("clear", StoredCode.Use.CALL, "BEGIN EXECUTE format('DELETE FROM %I', $1); END"))
                .add(new StoredCode("note", StoredCode.Use.CALL, "BEGIN SET app.a = 1; END"));
        SqlStatement call = classify("SELECT clear('t')");
        assertThat(catalog.build().of(call).has(Effect.HIDES_STATE)).isFalse();

        catalog.add(new StoredCode("t", StoredCode.Use.WRITE, "SELECT note()"));

        assertThat(catalog.build().of(call).has(Effect.HIDES_STATE)).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            true  | TABLE number
            true  | SELECT * FROM public.number
            true  | SELECT * FROM (SELECT a FROM t WHERE b) x, number
            true  | SELECT * FROM t JOIN u ON f(a, b) CROSS JOIN (number JOIN v ON true)
            false | SELECT a, number FROM t JOIN u ON t.number = f(1, number) ORDER BY a, number
            false | SELECT extract(day FROM number), a IS DISTINCT FROM number FROM t
            """)
    void columnWithTheNameOfASequenceNeedsNoPrimary(boolean expected, String sql) {
        CatalogEffects catalog = new CatalogEffects.Builder()
                .add(new StoredCode("number", StoredCode.Use.READ, "SELECT pg_sequence_last_value()"))
                .build();

        assertThat(catalog.of(classify(sql)).has(Effect.NEEDS_PRIMARY)).isEqualTo(expected);
    }

    @Test
    void anyObjectOfAnUnknownCatalogMayHideState() {
        assertThat(CatalogEffects.UNKNOWN
                        .of(classify("INSERT INTO t VALUES (1)"))
                        .has(Effect.HIDES_STATE))
                .isTrue();
    }

    @Test
    void routineThatWritesIsFoundEvenWithTheNameOfABuiltIn() {
        CatalogEffects catalog = new CatalogEffects.Builder()
                .add(new StoredCode("log", StoredCode.Use.CALL, "INSERT INTO t VALUES (1)"))
                .build();

        assertThat(catalog.of(classify("SELECT log('a')")).has(Effect.CALLS)).isTrue();
    }

    @Test
    void hintCountsInAnyCommentButNotInAString() {
        String sql = "SELECT '/* shareddb: min_seq=1 */' /* a */" + ", 1".repeat(1_000) + " /* shareddb: min_seq=2 */";
        assertThat(classify(sql).hint().minSeq()).isEqualTo(2);
    }

    @Test
    void digestHasNoValues() {
        assertThat(Digest.of("INSERT  INTO \"T\" /* a */ VALUES (1,-2, 'a'), ($1, $2, $$b$$);", false))
                .isEqualTo("INSERT INTO \"T\" VALUES (?, ...)");
        assertThat(Digest.redact("ALTER USER a PASSWORD 'cut off")).isEqualTo("ALTER USER a PASSWORD ?");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            BRIEF   | (SELECT * FROM t);
            BRIEF   | INSERT INTO t VALUES (nextval('s'))
            BRIEF   | SET application_name = 'pool'
            BRIEF   | SELECT set_config('TimeZone', 'UTC', false)
            BRIEF   | BEGIN; UPDATE t SET a = 1; COMMIT
            OPENING | BEGIN
            OPENING | SELECT 1; BEGIN
            OPENING | SELECT pg_advisory_lock(1)
            OPENING | DECLARE c CURSOR WITH HOLD FOR SELECT 1
            LENGTHY | CREATE INDEX ON t (a)
            LENGTHY | SELECT 1; DROP TABLE t
            LENGTHY | BEGIN; ALTER TABLE t ADD b integer
            LENGTHY | VACUUM FULL
            LENGTHY | COPY t FROM STDIN
            LENGTHY | DO 'BEGIN REINDEX TABLE t; END'
            """)
    void statementIsClassifiedForASwitchover(SwitchoverHold.Kind expected, String sql) {
        assertThat(classify(sql).holdKind()).isEqualTo(expected);
    }
}
