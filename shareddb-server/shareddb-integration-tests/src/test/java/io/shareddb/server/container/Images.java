package io.shareddb.server.container;

import io.shareddb.engine.mysql.managed.EngineBinaries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds the images that the tests run. Thread-safe. */
public final class Images {
    private static final Logger log = LoggerFactory.getLogger(Images.class);

    /** A script that copies the MySQL installation in {@code BASE} together with its bundled libraries. */
    private static final String COPY_MYSQL = """
            to=root/opt/mysql
            mkdir -p $to/bin $to/lib/plugin $to/share
            cp "$SERVER" $to/bin/mysqld
            cp -rL "$BASE"/share/mysql* $to/share
            for plugin in semisync_source mysql_clone component_reference_cache; do
                find "$BASE/lib" -name $plugin.so -exec cp {} $to/lib/plugin ';'
            done
            ldd "$SERVER" | grep -o "$BASE/[^ ]*" | xargs -I{} cp -L {} $to/lib
            """;

    /** A script that builds {@code IMAGE} from the {@code mongod} on the {@code PATH} and its bundled libraries. */
    private static final String IMITATE_MONGODB = """
            server=$(readlink -f "$(command -v mongod)")
            mkdir -p mongodb/bin mongodb/lib
            cp "$server" mongodb/bin
            ldd "$server" | grep -o "${server%/bin/*}/[^ ]*" | xargs -I{} cp -L {} mongodb/lib
            chmod -R a+rX mongodb
            printf '%s\\n' 'FROM debian:bookworm-slim' 'COPY mongodb /opt/mongodb' \\
                'RUN ln -s /opt/mongodb/bin/mongod /usr/bin' 'VOLUME /data/db /data/configdb' >Dockerfile
            docker build -t "$IMAGE" .
            """;

    private static final Set<Family> built = EnumSet.noneOf(Family.class);

    private Images() {}

    /**
     * Builds the Dockerfile once for a family, and returns the image's name. The build reuses the jars if Maven ran
     * with the profile {@code image}. The property {@code shareddb.test.image.FAMILY} names an existing image instead.
     */
    static synchronized String sharedDb(Family family) throws IOException, InterruptedException {
        String existing = System.getProperty("shareddb.test.image." + family.id());
        if (existing != null) {
            return existing;
        }
        String image = "shareddb:test-" + family.id();
        if (!built.contains(family)) {
            boolean prebuilt =
                    Files.exists(Shell.REPOSITORY.resolve("shareddb-server/shareddb-launcher/target/bom.json"));
            Shell.ROOT.run("docker build --build-arg PREBUILT=%s --build-arg ENGINE=%s -t %s ."
                    .formatted(prebuilt, family.id(), image));
            built.add(family);
        }
        return image;
    }

    /**
     * Builds the image of {@code mongodb.yaml} and returns its name. Imitates MongoDB's image if the daemon lacks it.
     *
     * @param context an empty directory for the build
     */
    static String withMongoDb(Path context) throws IOException, InterruptedException {
        String existing = System.getProperty("shareddb.test.image.mongodb");
        if (existing != null) {
            return existing;
        }
        String base = "mongo:8";
        if (!Shell.ROOT.succeeds("docker image inspect " + base)) {
            base = "shareddb-imitation:mongodb";
            new Shell(context, Map.of("IMAGE", base)).run(IMITATE_MONGODB);
        }
        String image = "shareddb:test-mongodb";
        Shell.ROOT.run("docker build --build-arg OPERATOR_IMAGE=%s --build-arg MONGO_IMAGE=%s -t %s - <%s"
                .formatted(sharedDb(Family.MYSQL), base, image, "docs/deploy/compose/mongodb.Dockerfile"));
        return image;
    }

    /**
     * Returns {@code stockImage} if the Docker daemon has that image or can pull it. Otherwise builds an imitation from
     * Debian's MariaDB or from the {@code mysqld} on the {@code PATH}, and returns its name.
     *
     * @param context an empty directory for the build
     */
    public static String engine(String stockImage, Path context) throws IOException, InterruptedException {
        if (Shell.ROOT.succeeds("docker image inspect %1$s || timeout 300 docker pull %1$s".formatted(stockImage))) {
            return stockImage;
        }
        String product = stockImage.substring(0, stockImage.indexOf(':'));
        log.info("The daemon cannot get {}, so the test uses an imitation.", stockImage);
        Path files = Path.of("src/test/resources/stock-engine").toAbsolutePath();
        Shell shell = new Shell(context, Map.of("FILES", files.toString()));
        shell.run("mkdir root; cp \"$FILES/Dockerfile\" .; cp \"$FILES/entrypoint\" root");
        if (product.equals("mysql")) {
            EngineBinaries mysql = EngineBinaries.find("mysqld");
            String server = mysql.server().toString();
            new Shell(context, Map.of("SERVER", server, "BASE", mysql.base().toString())).run(COPY_MYSQL);
        }
        String imitation = "shareddb-imitation:" + product;
        shell.run("chmod -R a+rX root; docker build -t " + imitation + " .");
        return imitation;
    }
}
