package com.example.databases;

import io.lettuce.core.RedisClient;
import java.net.InetAddress;
import java.sql.DriverManager;
import java.sql.SQLException;

/** Stores a text in PostgreSQL and in Redis, and reads it back. Arguments: {@code JDBC_URL REDIS_URL TEXT} */
public final class Clients {
    private static final int REPETITIONS = 40_000;

    private Clients() {}

    public static void main(String[] arguments) throws Exception {
        System.out.println("local address " + InetAddress.getLocalHost().getHostAddress());
        String value = arguments[2].repeat(REPETITIONS);
        System.out.println("postgresql: " + postgresql(arguments[0], value));
        System.out.println("redis: " + redis(arguments[1], value));
    }

    private static String postgresql(String url, String value) throws SQLException {
        try (var connection = DriverManager.getConnection(url);
                var statement = connection.createStatement();
                var insert = connection.prepareStatement("INSERT INTO notes VALUES (?)")) {
            statement.execute("CREATE TABLE notes (body text)");
            insert.setString(1, value);
            insert.execute();
            try (var row = statement.executeQuery("SELECT body, host(inet_client_addr()) FROM notes")) {
                row.next();
                return describe(row.getString(1).equals(value), row.getString(2));
            }
        }
    }

    /** By default, Lettuce uses Netty's native transport and Netty's DNS client. */
    private static String redis(String url, String value) {
        try (var client = RedisClient.create(url);
                var connection = client.connect()) {
            var commands = connection.sync();
            commands.set("note", value);
            String peer = commands.clientInfo().strip().replaceFirst(".* addr=([0-9.]+):.*", "$1");
            return describe(commands.get("note").equals(value), peer);
        }
    }

    private static String describe(boolean intact, String peer) {
        return (intact ? "stored" : "corrupted") + " for " + peer;
    }
}
