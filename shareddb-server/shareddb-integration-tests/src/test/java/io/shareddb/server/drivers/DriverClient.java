package io.shareddb.server.drivers;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.zaxxer.hikari.HikariDataSource;
import java.io.BufferedWriter;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Objects;

/** An application that uses one driver, and never retries. */
sealed interface DriverClient extends AutoCloseable {
    String OK = "ok";

    String name();

    /** Inserts {@code id} in a transaction, and returns {@link #OK} or the driver's error. */
    String transact(long id) throws IOException;

    @Override
    void close();

    /** A script that gets a URL as its argument. It reads one id from each line, and answers with one line. */
    record Script(String name, Process process) implements DriverClient {
        static Script start(String interpreter, String file, String url) throws IOException, URISyntaxException {
            URL script = Objects.requireNonNull(Script.class.getResource("/clients/" + file));
            ProcessBuilder command =
                    new ProcessBuilder(interpreter, Path.of(script.toURI()).toString(), url);
            return new Script(
                    file, command.redirectError(ProcessBuilder.Redirect.INHERIT).start());
        }

        @Override
        public String transact(long id) throws IOException {
            BufferedWriter input = process.outputWriter(UTF_8);
            input.append(id + "\n").flush();
            return Objects.requireNonNull(process.inputReader(UTF_8).readLine(), name + " has exited");
        }

        @Override
        public void close() {
            process.destroyForcibly().onExit().join();
        }
    }

    /** A JDBC driver under HikariCP. Thread-safe. */
    record Pool(String name, HikariDataSource pool) implements DriverClient {
        @Override
        public String transact(long id) {
            try (Connection connection = pool.getConnection();
                    PreparedStatement read = connection.prepareStatement("SELECT MAX(id) FROM visits");
                    PreparedStatement insert = connection.prepareStatement("INSERT INTO visits VALUES (?)")) {
                connection.setAutoCommit(false);
                read.execute();
                insert.setLong(1, id);
                insert.execute();
                connection.commit();
            } catch (SQLException e) {
                return e.getSQLState() + " " + e.getMessage();
            }
            return OK;
        }

        @Override
        public void close() {
            pool.close();
        }
    }
}
