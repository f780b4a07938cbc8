package io.dunlin.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.testkit.Await;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;

/** Tests the PostgreSQL JDBC driver over an endpoint's sockets. The server runs in w2 of {@link SocketsLab}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // set before the first test
@Tag("slow")
class PostgresNamespaceTest {
    private static final String URL = "jdbc:postgresql://10.0.0.3:" + Postgres.PORT
            + "/postgres?sslmode=disable&gssEncMode=disable&prepareThreshold=1&socketFactory="
            + DriverSockets.class.getName() + "&socketFactoryArg=app&user=" + Postgres.USER;
    private static final int ROWS = 20_000;
    private static final int CONNECTIONS = 150;

    private SocketsLab lab;
    private Postgres postgres;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        Hosts.assumePossible("setpriv");
        Assumptions.assumeTrue(Postgres.isInstalled(), "postgresql is not installed");
        lab = new SocketsLab(false);
        DriverSockets.FACTORIES.put("app", lab.app().socketFactory());
        postgres = Postgres.start(lab.lab(), directory, "w2");
    }

    @AfterAll
    void tearDown() throws IOException {
        DriverSockets.FACTORIES.remove("app");
        try {
            if (postgres != null) {
                postgres.close();
            }
        } finally {
            if (lab != null) {
                lab.close();
            }
        }
    }

    private static Connection connect() throws SQLException {
        return DriverManager.getConnection(URL);
    }

    /** Transfers about 12 MB in each direction. */
    @Test
    void copiesTablesInAndOut() throws Exception {
        var random = new Random(1);
        var rows = new StringBuilder();
        for (int i = 0; i < ROWS; i++) {
            rows.append(i).append('\t');
            random.ints(600, 'a', 'z' + 1).forEach(letter -> rows.append((char) letter));
            rows.append('\n');
        }
        byte[] table = rows.toString().getBytes(UTF_8);
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE copied (id int PRIMARY KEY, text text)");
            CopyManager copy = connection.unwrap(PGConnection.class).getCopyAPI();
            assertThat(copy.copyIn("COPY copied FROM STDIN", new ByteArrayInputStream(table)))
                    .isEqualTo(ROWS);
            var out = new ByteArrayOutputStream(table.length);
            assertThat(copy.copyOut("COPY (SELECT * FROM copied ORDER BY id) TO STDOUT", out))
                    .isEqualTo(ROWS);
            assertThat(out.toByteArray()).isEqualTo(table);
        }
    }

    @Test
    void preparesStatements() throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.execute("CREATE TABLE prepared (id int PRIMARY KEY, square bigint)");
            try (var insert = connection.prepareStatement("INSERT INTO prepared VALUES (?, ?)")) {
                for (int i = 0; i < ROWS; i++) {
                    insert.setInt(1, i);
                    insert.setLong(2, (long) i * i);
                    insert.addBatch();
                }
                assertThat(insert.executeBatch()).hasSize(ROWS).containsOnly(1);
            }
            connection.commit();
            try (var select = connection.prepareStatement("SELECT square FROM prepared WHERE id = ?")) {
                for (int i = 0; i < 1000; i++) { // one round trip per query
                    select.setInt(1, i);
                    assertThat(number(select.executeQuery())).isEqualTo((long) i * i);
                }
            }
        }
    }

    private static long number(ResultSet result) throws SQLException {
        try (result) {
            assertThat(result.next()).isTrue();
            return result.getLong(1);
        }
    }

    /** The driver sends the cancel request on a separate connection. */
    @Test
    void cancelsARunningQuery() throws Exception {
        try (Connection connection = connect();
                Connection other = connect();
                Statement watching = other.createStatement();
                Statement statement = connection.createStatement();
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<Boolean> running = threads.submit(() -> statement.execute("SELECT pg_sleep(600)"));
            Await.await(() -> isSleeping(watching));
            statement.cancel();
            assertThatThrownBy(running::get).hasMessageContaining("canceling statement due to user request");
            assertThat(number(statement.executeQuery("SELECT 1"))).isEqualTo(1);
        }
    }

    private static boolean isSleeping(Statement watching) {
        try {
            return number(watching.executeQuery("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'"))
                    == 1;
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void opensManyConnectionsAtOnce() throws Exception {
        var open = new ArrayList<Connection>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Callable<Connection> connecting = PostgresNamespaceTest::connect;
            List<Future<Connection>> all = Stream.generate(() -> threads.submit(connecting))
                    .limit(CONNECTIONS)
                    .toList();
            for (Future<Connection> each : all) {
                open.add(each.get());
            }
            for (Connection each : open) {
                try (Statement statement = each.createStatement()) {
                    assertThat(number(statement.executeQuery("SELECT 42"))).isEqualTo(42);
                }
            }
        } finally {
            for (Connection each : open) {
                each.close();
            }
        }
    }
}
