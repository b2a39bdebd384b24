package io.shareddb.server.container;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoDatabase;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.bson.Document;

/** The table or collection {@code shop.orders}. Each call connects to a port of the Docker host. Thread-safe. */
interface Orders {
    void create(int port, String password) throws SQLException;

    void insert(int port, String password, int id) throws SQLException;

    List<String> ids(int port, String password) throws SQLException;

    /** The orders in an SQL engine. */
    record Rows(Family family) implements Orders {
        @Override
        public void create(int port, String password) throws SQLException {
            family.execute(port, password, "CREATE SCHEMA shop");
            family.execute(port, password, "CREATE TABLE shop.orders (id INT PRIMARY KEY)");
        }

        @Override
        public void insert(int port, String password, int id) throws SQLException {
            family.execute(port, password, "INSERT INTO shop.orders VALUES (" + id + ")");
        }

        @Override
        public List<String> ids(int port, String password) throws SQLException {
            return family.execute(port, password, "SELECT id FROM shop.orders");
        }
    }

    /** The orders in MongoDB. */
    record Documents() implements Orders {
        @Override
        public void create(int port, String password) {
            try (MongoClient client = connect(port, password)) {
                client.getDatabase("shop").createCollection("orders");
            }
        }

        @Override
        public void insert(int port, String password, int id) {
            try (MongoClient client = connect(port, password)) {
                client.getDatabase("shop").getCollection("orders").insertOne(new Document("_id", String.valueOf(id)));
            }
        }

        @Override
        public List<String> ids(int port, String password) {
            try (MongoClient client = connect(port, password)) {
                MongoDatabase shop = client.getDatabase("shop");
                return shop.getCollection("orders")
                        .distinct("_id", String.class)
                        .into(new ArrayList<>());
            }
        }

        static MongoClient connect(int port, String password) {
            return MongoClients.create(
                    "mongodb://root:" + password + "@127.0.0.1:" + port + "/?directConnection=true&timeoutMS=15000");
        }
    }
}
