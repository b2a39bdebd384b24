package io.shareddb.server.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.EngineVersion;
import io.shareddb.engine.postgresql.process.Postmaster;
import io.shareddb.engine.postgresql.process.Programs;
import io.shareddb.engine.postgresql.process.ServerHome;
import io.shareddb.engine.postgresql.process.ServerSettings;
import io.shareddb.engine.postgresql.server.PostgresSessions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** A PostgreSQL server that runs without an operator. Its superuser is {@code dba}. */
public final class PlainServer implements AutoCloseable {
    private final Postmaster postmaster;

    /** Starts a server on {@code directory/data}, and first initializes that directory if it is missing. */
    PlainServer(int major, Path directory) throws IOException {
        this(major, directory, "", 5432);
    }

    /** Starts a server that also accepts logins with SCRAM on {@code address}, unless that is empty. */
    PlainServer(int major, Path directory, String address, int port) throws IOException {
        this(major, directory, address, port, UnaryOperator.identity());
    }

    public PlainServer(int major, Path directory, String address, int port, UnaryOperator<ServerSettings> adjust)
            throws IOException {
        ServerHome home = new ServerHome(programs(major), directory);
        if (!Files.exists(home.data())) {
            Programs.claim(Files.createDirectories(home.data()));
            home.programs().run("initdb", List.of("--no-sync", "--username=dba", "--pgdata=" + home.data()), "");
        }
        home.createSockets();
        if (!address.isEmpty()) {
            Files.writeString(
                    home.sockets().resolve("pg_hba.conf"),
                    "local all all trust\nhost all all samehost scram-sha-256\n");
        }
        postmaster = new Postmaster(
                home,
                home.data(),
                adjust.apply(new ServerSettings(Map.of(
                                "port",
                                Integer.toString(port),
                                "listen_addresses",
                                address,
                                "fsync",
                                "off",
                                "max_prepared_transactions",
                                "150",
                                "wal_keep_size",
                                "1GB")))
                        .withoutSubscriptions());
        postmaster.await(postmaster::isReady);
    }

    static Programs programs(int major) {
        return new Programs(
                PostgresPrograms.find(major, "postgres").resolveSibling(""), EngineVersion.parse(major + ".0"));
    }

    /** Returns the directory of the socket, which needs no password. */
    public Path sockets() {
        return postmaster.socket().resolveSibling("");
    }

    Connection connect(String user) throws SQLException {
        return PostgresSessions.operatorDataSource(postmaster.socket(), "postgres")
                .getConnection(user, "");
    }

    @Override
    public void close() {
        assertThat(postmaster.stop(Duration.ofMinutes(1))).isTrue();
    }
}
