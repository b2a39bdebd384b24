package io.shareddb.server.copies;

import static io.shareddb.junit.internal.Engines.column;
import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.engine.mysql.managed.EngineBinaries;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.node.config.Setting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.stream.Stream;

/** Runs the life cycle with encryption, lower-case names, small pages and page compression. */
abstract class MySqlOptions extends OptionsLifeCycle {
    private static final boolean MYSQL = EngineUnderTest.isMySql();
    private static final String COMPRESSED = MYSQL ? "COMPRESSION='zlib'" : "PAGE_COMPRESSED=1";

    private final boolean copiesRows;
    private final boolean encrypts;

    /** MySQL copies rows if a table is encrypted, and MariaDB if its redo log is. */
    MySqlOptions(boolean copiesRows) {
        this.copiesRows = copiesRows;
        this.encrypts = copiesRows || !MYSQL;
    }

    private String encryption() {
        return MYSQL ? "ENCRYPTION='" + (encrypts ? "Y'" : "N'") : "ENCRYPTED=YES";
    }

    /** The packaged MariaDB has no plugins. */
    @Override
    TestCluster.Builder cluster() {
        EngineBinaries binaries = MYSQL ? EngineUnderTest.binaries() : EngineBinaries.find("mariadbd-10.11");
        return TestCluster.builder()
                .set(Setting.ENGINE_BINARY, binaries.server().toString());
    }

    @Override
    void configure(TestNode node) throws IOException {
        Path machine = Files.createDirectory(machineOf(node));
        String options = "--lower-case-table-names=1 --innodb-page-size=8k --sort-buffer-size=8M"
                + " --slow-query-log=1 --slow-query-log-file=" + machine.resolve("slow.log");
        if (MYSQL) {
            node.set(Setting.ENGINE_BINARY, installWithKeyring(machine).toString());
        } else {
            Path keys = Files.writeString(machine.resolve("keys"), "1;" + "5a".repeat(32) + "\n");
            options += " --plugin-load-add=file_key_management --file-key-management-filename=" + keys
                    + " --innodb-encrypt-tables=ON --aria-encrypt-tables=ON --innodb-encrypt-log="
                    + (copiesRows ? "ON" : "OFF");
        }
        node.set(Setting.ENGINE_OPTIONS, options);
    }

    private Path machineOf(TestNode node) {
        return directory.resolve("machine-" + node.clientPort());
    }

    /** MySQL finds the keyring component through files in its installation, so each node needs its own. */
    private static Path installWithKeyring(Path machine) throws IOException {
        EngineBinaries original = EngineUnderTest.binaries();
        Path bin = Files.createDirectory(machine.resolve("bin"));
        Path plugins = Files.createDirectories(machine.resolve("lib/plugin"));
        for (String folder : List.of("", "lib", "lib/plugin")) {
            try (Stream<Path> entries = Files.list(original.base().resolve(folder))) {
                for (Path entry : entries.toList()) {
                    Path link = machine.resolve(original.base().relativize(entry));
                    if (Files.notExists(link)) {
                        Files.createSymbolicLink(link, entry);
                    }
                }
            }
        }
        Files.writeString(bin.resolve("mysqld.my"), "{\"components\": \"file://component_keyring_file\"}");
        Files.writeString(
                plugins.resolve("component_keyring_file.cnf"),
                "{\"path\": \"" + machine.resolve("keys") + "\", \"read_only\": false}");
        return Files.copy(original.server(), bin.resolve("mysqld"), StandardCopyOption.COPY_ATTRIBUTES);
    }

    @Override
    List<String> requiredOptions() {
        List<String> layout = List.of("--innodb-page-size=8192", "--lower-case-table-names=1");
        List<String> keys = List.of("--plugin-load-add=file_key_management.so", "--file-key-management-filename");
        return MYSQL ? layout : Stream.concat(layout.stream(), keys.stream()).toList();
    }

    @Override
    String backupSuffix() {
        return copiesRows ? ".rows" : ".files";
    }

    /** The administrator spells the name as the application does. */
    @Override
    String restoredNames() {
        return copiesRows ? "['Shop']" : "[]";
    }

    @Override
    void writeBeforeBackup(TestNode leader) throws SQLException {
        leader.execute(
                "CREATE DATABASE Shop",
                "CREATE TABLE Shop.Customers (id INT PRIMARY KEY, name TEXT) " + encryption(),
                "INSERT INTO SHOP.CUSTOMERS VALUES (1, 'Confidential')",
                "CREATE TABLE Shop.Notes (id INT PRIMARY KEY, note LONGTEXT) " + COMPRESSED,
                "INSERT INTO Shop.Notes VALUES (1, REPEAT('note', 100000))");
    }

    @Override
    void writeAfterBackup(TestNode leader) throws SQLException {
        leader.execute(
                "ALTER TABLE SHOP.CUSTOMERS ADD city TEXT",
                "INSERT INTO Shop.Customers VALUES (2, 'Bob', 'Lyon')",
                "CREATE TABLE Shop.Orders (id INT PRIMARY KEY) " + encryption(),
                "INSERT INTO Shop.Orders VALUES (7)");
    }

    @Override
    void damage(TestNode leader) throws SQLException {
        leader.execute("DROP TABLE Shop.Customers, Shop.Notes", "DELETE FROM Shop.Orders");
    }

    @Override
    void assertData(Login engine) throws SQLException {
        try (Connection connection = connect(engine);
                Statement statement = connection.createStatement()) {
            assertThat(column(statement, "SELECT CONCAT_WS(' ', name, city) FROM sHOP.cUSTOMERS ORDER BY id"))
                    .containsExactly("Confidential", "Bob Lyon");
            assertThat(column(statement, "SELECT id FROM shop.notes WHERE note = REPEAT('note', 100000)"))
                    .containsExactly("1");
            assertThat(column(statement, "SELECT id FROM shop.orders")).containsExactly("7");
            assertThat(column(statement, "SELECT @@innodb_page_size")).containsExactly("8192");
            assertThat(column(
                            statement,
                            "SELECT create_options FROM information_schema.tables WHERE table_name = 'notes'"))
                    .singleElement()
                    .asString()
                    .containsIgnoringCase("compress");
        }
    }

    @Override
    void assertOptionsApply(TestNode node) throws Exception {
        try (Connection connection = node.connectEngine();
                Statement statement = connection.createStatement()) {
            statement.execute("FLUSH TABLES shop.customers FOR EXPORT");
            Path file = node.directory().resolve("data/shop/customers.ibd");
            assertThat(Files.readString(file, StandardCharsets.ISO_8859_1).contains("Confidential"))
                    .as("%s holds plain text", file)
                    .isEqualTo(!encrypts);
        }
    }

    @Override
    void assertSeparate(Login branch, TestNode node) throws Exception {
        try (Connection connection = connect(branch);
                Statement statement = connection.createStatement()) {
            assertThat(column(statement, "SELECT @@slow_query_log + (@@sort_buffer_size = 8 << 20)"))
                    .containsExactly("0");
            if (MYSQL && encrypts) { // The name of each master key contains the UUID of its server.
                assertThat(Files.readString(machineOf(node).resolve("keys"))).containsOnlyOnce("INNODBKey");
            }
        }
    }

    private static Connection connect(Login login) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:mysql://127.0.0.1:" + login.port() + "/?sslMode=DISABLED&allowPublicKeyRetrieval=true",
                login.user(),
                login.password());
    }
}
