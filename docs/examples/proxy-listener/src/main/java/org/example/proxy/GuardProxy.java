package org.example.proxy;

import io.shareddb.proxy.mysql.MySqlProxy;
import io.shareddb.proxy.mysql.listener.ClientStatement;
import io.shareddb.proxy.mysql.listener.Decision;
import java.io.IOException;
import java.util.regex.Pattern;

/** A proxy that prints each statement, refuses {@code TRUNCATE}, and lets old clients use a renamed table. */
public final class GuardProxy {
    private static final Pattern TRUNCATE = Pattern.compile("(?i)\\bTRUNCATE\\s+[^\\s(]");

    private GuardProxy() {}

    /** Takes the server's host, port and user as arguments, and the password from {@code MYSQL_PWD}. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        String password = System.getenv().getOrDefault("MYSQL_PWD", "");
        try (MySqlProxy proxy = start(arguments[0], Integer.parseInt(arguments[1]), arguments[2], password)) {
            System.out.println("Listening on port " + proxy.port());
            Thread.currentThread().join();
        }
    }

    static MySqlProxy start(String host, int port, String user, String password) throws IOException {
        return MySqlProxy.builder()
                .server(host, port)
                .account(user, password)
                .listener(GuardProxy::decide)
                .start();
    }

    private static Decision decide(ClientStatement statement) {
        System.out.println(statement.clientAddress() + " " + statement.sql());
        if (TRUNCATE.matcher(statement.sql()).find()) {
            return Decision.refuse("TRUNCATE is not allowed here");
        }
        if (statement.sql().contains("legacy_orders")) {
            return Decision.rewrite(statement.sql().replace("legacy_orders", "orders"));
        }
        return Decision.allow();
    }
}
