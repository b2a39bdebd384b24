package io.shareddb.engine.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.backup.ScratchInstance;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.check.ConsistentRead;
import io.shareddb.engine.check.DatabaseObject;
import io.shareddb.engine.check.Fingerprint;
import io.shareddb.engine.mysql.check.MySqlChecksummer;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.dump.DumpWriter;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.relay.RelayGate;
import io.shareddb.engine.mysql.scratch.MySqlScratchInstance;
import io.shareddb.engine.spi.EngineConfig;
import io.shareddb.log.history.HistoryFixture;
import io.shareddb.log.history.LogHistory;
import io.shareddb.testing.Tags;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests that copies and checks respect the stopword setting with which each full-text table was built. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag(Tags.COPIES)
class StopwordCopyIT {
    /** InnoDB encodes the second name, and adds a suffix to the third. */
    private static final List<String> WITHOUT_STOPWORDS = List.of("con.all_words", "con.`É-ü 中`", "con.aux");

    private static final String WITH_STOPWORDS = "con.filtered";
    private static final String COLUMNS = " (id INT PRIMARY KEY, body TEXT, FULLTEXT (body))";

    private Path directory;
    private TestEngine engine;
    private TaskContext task;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        task = new TaskContext(directory, phase -> {});
        engine = TestEngine.started(directory.resolve("engine"));
        engine.administration().openForWrites();
    }

    @AfterAll
    void stop() {
        engine.close();
    }

    @BeforeEach
    void createTables() throws Exception {
        engine.execute(
                "SET GLOBAL innodb_ft_enable_stopword=ON, innodb_ft_aux_table=NULL",
                "DROP DATABASE IF EXISTS con",
                "CREATE DATABASE con",
                "CREATE TABLE con.plain (id INT PRIMARY KEY)",
                "CREATE TABLE con.myisam" + COLUMNS + " ENGINE=MyISAM");
        create(WITH_STOPWORDS, "ON");
        for (String table : WITHOUT_STOPWORDS) {
            create(table, "OFF");
        }
    }

    @Test
    void rowCopyKeepsTheSettingOfTablesThatAreNotOpen() throws Exception {
        engine.process().stop(Duration.ofMinutes(1));
        engine.process().start();
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        var _ = engine.administration().snapshotSource().writeTo(snapshot, progress -> {});
        engine.administration().openForWrites();

        try (TestEngine target = TestEngine.started(directory.resolve("target"))) {
            target.execute("SET GLOBAL innodb_ft_enable_stopword=OFF");
            var _ = target.administration()
                    .snapshotLoader()
                    .load(new ByteArrayInputStream(snapshot.toByteArray()), progress -> {});

            assertThat(tablesThatFindAStopword(target.process().access())).isEqualTo(WITHOUT_STOPWORDS);
        }
    }

    @Test
    void backupAndItsUploadKeepTheSetting() throws Exception {
        String dump = dump();
        try (ScratchInstance scratch = startScratch()) {
            for (boolean trusted : List.of(true, false)) {
                assertThat(tablesThatFindAStopword(load(scratch, dump, trusted)))
                        .isEqualTo(WITHOUT_STOPWORDS);
            }
        }
        assertThat(dump.lines().filter(line -> line.startsWith("SET SESSION innodb_ft_")))
                .as("only the InnoDB tables with a full-text index")
                .hasSize(WITHOUT_STOPWORDS.size() + 1);
    }

    @Test
    void dumpWithoutTheSettingTakesTheGlobalValueOfTheCluster() throws Exception {
        String dump = dump().replaceAll("SET SESSION innodb_ft_.*\n", "");
        engine.execute("SET GLOBAL innodb_ft_enable_stopword=OFF");

        try (ScratchInstance scratch = startScratch()) {
            assertThat(tablesThatFindAStopword(load(scratch, dump, true))).contains(WITH_STOPWORDS);
        }
    }

    @Test
    void backupLeavesTheTableThatAClientHasSelected() throws Exception {
        engine.execute("CREATE DATABASE watched", "CREATE TABLE watched.t" + COLUMNS);
        engine.execute("SET GLOBAL innodb_ft_aux_table='watched/t'");
        dump();
        assertThat(engine.queryValue("SELECT @@innodb_ft_aux_table")).isEqualTo("watched/t");

        engine.execute("DROP DATABASE watched");
        dump();
        assertThat(engine.queryValue("SELECT @@innodb_ft_aux_table IS NULL")).isEqualTo("1");
    }

    @Test
    void selfCheckSeesTheSettingBesideAnUnchangedDefinition() throws Exception {
        Fingerprint before = fingerprint("all_words");
        engine.execute("SET SESSION innodb_ft_enable_stopword=ON", "ALTER TABLE con.all_words FORCE");
        Fingerprint rebuilt = fingerprint("all_words");

        assertThat(rebuilt).isNotEqualTo(before).isEqualTo(fingerprint("filtered"));
        assertThat(rebuilt.definition()).isEqualTo(before.definition());
        assertThat(fingerprint("plain").settings()).isNull();
        assertThat(fingerprint("myisam").settings()).isNull();
    }

    private void create(String table, String stopwords) throws Exception {
        engine.execute(
                "SET SESSION innodb_ft_enable_stopword=" + stopwords,
                "CREATE TABLE " + table + COLUMNS,
                "INSERT INTO " + table + " VALUES (1, 'about zebras')");
    }

    private static List<String> tablesThatFindAStopword(EngineAccess access) throws IOException {
        List<String> tables = new ArrayList<>(WITHOUT_STOPWORDS);
        tables.add(WITH_STOPWORDS);
        List<String> found = new ArrayList<>();
        try (BulkConnection session = BulkConnection.open(access)) {
            for (String table : tables) {
                if (!session.rows("SELECT id FROM " + table + " WHERE MATCH (body) AGAINST ('about' IN BOOLEAN MODE)")
                        .isEmpty()) {
                    found.add(table);
                }
            }
        }
        return found;
    }

    private String dump() throws IOException {
        ByteArrayOutputStream dump = new ByteArrayOutputStream();
        var _ = DumpWriter.dump(engine.process(), () -> dump, task, percent -> {});
        return dump.toString(StandardCharsets.UTF_8);
    }

    private ScratchInstance startScratch() throws IOException, InterruptedException {
        EngineConfig config = new EngineConfig(
                "mysql",
                Optional.empty(),
                Optional.empty(),
                Optional.of(EngineUnderTest.binaries().server()),
                Optional.empty(),
                Optional.empty(),
                512,
                List.of(),
                EngineUnderTest.CACHE,
                false,
                false);
        return new MySqlBackupEngine(config, engine::process)
                .scratchProgram(EngineUnderTest.binaries().kind())
                .starter()
                .start(directory, 32);
    }

    private EngineAccess load(ScratchInstance scratch, String dump, boolean trusted) throws IOException {
        var _ = scratch.load(new ByteArrayInputStream(dump.getBytes(StandardCharsets.UTF_8)), trusted, "", task);
        return ((MySqlScratchInstance) scratch).engine().access();
    }

    private Fingerprint fingerprint(String table) throws IOException {
        try (LogHistory history = new HistoryFixture(Files.createTempDirectory(directory, "log")).history;
                ConsistentRead read =
                        new MySqlChecksummer(engine.process(), history, new RelayGate(System::nanoTime)).connect()) {
            var _ = read.prepare();
            return read.fingerprints(List.of(new DatabaseObject("table", "con", table)), _ -> false)
                    .getFirst();
        }
    }
}
