package io.shareddb.engine.postgresql;

import io.shareddb.engine.EngineContent;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineFamily;
import io.shareddb.engine.EngineKind;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.managed.EngineFiles;
import io.shareddb.engine.managed.OrphanedProcesses;
import io.shareddb.engine.postgresql.backup.ScratchServer;
import io.shareddb.engine.postgresql.managed.ManagedPostgres;
import io.shareddb.engine.postgresql.managed.PostgresFamily;
import io.shareddb.engine.postgresql.process.DataSetup;
import io.shareddb.engine.postgresql.process.Postmaster;
import io.shareddb.engine.postgresql.process.Programs;
import io.shareddb.engine.postgresql.process.ServerSettings;
import io.shareddb.engine.postgresql.wal.ControlFile;
import io.shareddb.engine.postgresql.wal.WalPosition;
import io.shareddb.engine.spi.EngineConfig;
import io.shareddb.engine.spi.EngineInstallation;
import io.shareddb.engine.spi.EngineProvider;
import io.shareddb.engine.spi.EngineReplication;
import io.shareddb.engine.spi.ExternalServer;
import io.shareddb.engine.spi.Feature;
import io.shareddb.log.io.FolderCopy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Provides PostgreSQL servers as engines. Stateless. */
public final class PostgresProvider implements EngineProvider {
    private static final int DEFAULT_PORT = 5432;

    @Override
    public String name() {
        return PostgresFamily.NAME;
    }

    @Override
    public List<EngineFamily> families() {
        return List.of(PostgresFamily.INSTANCE);
    }

    @Override
    public Map<String, String> settingDefaults() {
        return Map.of("DB_USER", "postgres", "CLIENT_PORT", "5433");
    }

    @Override
    public String clientCommand(String host, int port, String user, Optional<String> password) {
        return password.map(word -> "PGPASSWORD=" + word + " ").orElse("") + "psql -h " + host + " -p " + port + " -U "
                + user + " -d postgres";
    }

    @Override
    public Set<Feature> features() {
        return EnumSet.of(Feature.SQL, Feature.BACKUPS, Feature.COMMIT_LATENCY);
    }

    @Override
    public String defaultDatabase() {
        return "postgres";
    }

    /** Returns the manual's starting value, which leaves room for the operating system's cache. */
    @Override
    public double cacheShare() {
        return 0.25;
    }

    @Override
    public int defaultPort() {
        return DEFAULT_PORT;
    }

    @Override
    public List<String> parseOptions(String text) {
        return ServerSettings.parseOptions(text);
    }

    @Override
    public List<String> requiredOptions(List<String> options) {
        return ServerSettings.requiredOptions(options);
    }

    @Override
    public boolean isEnginePackage(Path file) {
        return Programs.isPackage(file.getFileName().toString());
    }

    @Override
    public EngineInstallation locate(EngineConfig config) {
        return new Installation(Programs.locate(config));
    }

    @Override
    public ExternalServer external(ExternalServer.Claim claim) {
        throw new EngineException(
                "ENGINE_HOST is not supported for PostgreSQL, because a node must replace its engine's files."
                        + " To adopt a database, stop its server and copy its data directory to DATA_DIR/data");
    }

    @Override
    public EngineReplication replicate(EngineProcess engine, EngineReplication.Context context) {
        return new PostgresReplication((ManagedPostgres) engine, context);
    }

    @Override
    public void deleteScratchLeftovers(Path parent) throws IOException, InterruptedException {
        OrphanedProcesses.deleteLeftovers(parent, Postmaster::killOrphans);
    }

    private record Installation(Programs programs) implements EngineInstallation {
        @Override
        public EngineKind kind() {
            return programs.kind();
        }

        @Override
        public EngineKind kind(EngineConfig config, Path directory) {
            return kind().withVariant(Programs.VARIANT);
        }

        @Override
        public Path server() {
            return programs.directory().resolve("postgres");
        }

        @Override
        public EngineProcess manage(EngineConfig config, Resources resources) {
            return new ManagedPostgres(programs, config, resources);
        }

        @Override
        public void rebuild(EngineConfig config, Resources resources, Seed seed)
                throws IOException, InterruptedException {
            ScratchServer.rebuild(programs, ServerSettings.of(config), resources.directory(), seed);
        }

        @Override
        public EngineContent examine(Path data) {
            return EngineFiles.call("cannot adopt " + data, () -> {
                DataSetup.checkAdoptable(data, programs);
                return new EngineContent(
                        List.of(),
                        FolderCopy.totalBytes(data) / 1_000_000 + " MB, last checkpoint at "
                                + WalPosition.formatLsn(
                                        ControlFile.read(data).redo().lsn()));
            });
        }
    }
}
