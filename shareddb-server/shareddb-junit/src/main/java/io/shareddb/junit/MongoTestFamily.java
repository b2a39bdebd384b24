package io.shareddb.junit;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Projections;
import io.shareddb.junit.internal.MongoEngines;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.sql.DataSource;
import org.bson.Document;

/** Connects test clusters to MongoDB. Its statements are commands in JSON, with their database in {@code $db}. */
final class MongoTestFamily implements TestFamily {
    @Override
    public String defaultUser() {
        return "root";
    }

    @Override
    public Optional<String> installedEngine() {
        return Optional.of(System.getProperty("shareddb.mongod", "")).filter(path -> !path.isEmpty());
    }

    @Override
    public String connectionString(String addresses, String database, String user, String password) {
        return "mongodb://" + encode(user) + ":" + encode(password) + "@" + addresses + "/" + database
                + "?authSource=admin";
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    @Override
    public String nodeUrl(String address, String database) {
        throw noJdbc();
    }

    @Override
    public String clusterUrl(String addresses, String database) {
        throw noJdbc();
    }

    @Override
    public DataSource dataSource(String url, String user, String password) {
        throw noJdbc();
    }

    @Override
    public Connection connectSuperuser(TestNode node, String database) {
        throw noJdbc();
    }

    private static UnsupportedOperationException noJdbc() {
        return new UnsupportedOperationException("MongoDB has no JDBC; pass connectionString() to a MongoDB driver");
    }

    @Override
    public long enginePosition(TestNode node) {
        return MongoEngines.position(node.enginePort());
    }

    @Override
    public Map<String, String> content(TestNode node) {
        try (MongoClient client = connect(node)) {
            return MongoEngines.content(client);
        }
    }

    /** Does nothing, because the first write creates a database. */
    @Override
    public void createDatabase(TestNode leader, String name) {}

    @Override
    public void dropDatabase(TestNode leader, String name) {
        drop(leader, List.of(command("dropDatabase", 1, name)));
    }

    @Override
    public List<String> dropStatements(TestNode leader) {
        try (MongoClient client = connect(leader)) {
            MongoDatabase admin = client.getDatabase("admin");
            List<String> drops = new ArrayList<>();
            client.listDatabaseNames().forEach(name -> drops.add(command("dropDatabase", 1, name)));
            users(admin).forEach(user -> drops.add(command("dropUser", user.getString("user"), user.getString("db"))));
            for (Document role : admin.getCollection("system.roles").find()) {
                drops.add(command("dropRole", role.getString("role"), role.getString("db")));
            }
            return drops;
        }
    }

    @Override
    public void drop(TestNode leader, List<String> statements) {
        try (MongoClient client = connect(leader)) {
            // A transaction left open would block a drop. Naming the users spares the operators' sessions.
            MongoDatabase admin = client.getDatabase("admin");
            admin.runCommand(new Document("killAllSessions", users(admin)));
            for (String statement : statements) {
                Document command = Document.parse(statement);
                client.getDatabase(String.valueOf(command.remove("$db"))).runCommand(command);
            }
        }
    }

    private static List<Document> users(MongoDatabase admin) {
        return admin.getCollection("system.users")
                .find()
                .projection(Projections.fields(Projections.include("user", "db"), Projections.excludeId()))
                .into(new ArrayList<>());
    }

    private static String command(String name, Object argument, String database) {
        return new Document(name, argument).append("$db", database).toJson();
    }

    private static MongoClient connect(TestNode node) {
        return MongoEngines.connect(node.layout().directory(), node.enginePort());
    }
}
