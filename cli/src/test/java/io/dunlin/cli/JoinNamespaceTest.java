package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NameServer;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.OrdinaryUser;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that an unprivileged user on a host without a node reaches workloads in a cluster with a gossip key and an
 * encrypted network:
 * <pre>
 * h1 node, workload web   h2 node, workload dns   laptop: forward, proxy and connect with --join
 *    └───────────────────── 192.168.39.0/24 ─────────────────────┘
 * </pre>
 */
@Tag("slow")
class JoinNamespaceTest {
    private static final String SERVED = "served by the JDK";

    @TempDir
    private Path directory;

    /**
     * A directory that the unprivileged user can read. JUnit's directories are private, and the build directory may be
     * too.
     */
    @TempDir
    private Path usersDirectory;

    private Path usersKey;
    private String usersClassPath = "";
    private Path key;
    private NamespaceLab lab;

    @BeforeEach
    void setUp() throws IOException {
        Optional<String> obstacle = NamespaceLab.obstacle("bash", "curl", "dig", "dnsmasq", "setpriv");
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        key = writeKeyFile(directory, "root");
        usersClassPath = OrdinaryUser.copyClassPath(usersDirectory);
        usersKey = writeKeyFile(usersDirectory, "nobody");
        lab = new NamespaceLab(1500);
        lab.host("h1", "192.168.39.1/24").host("h2", "192.168.39.2/24").host("laptop", "192.168.39.3/24");
        lab.namespace("web").namespace("dns");
    }

    @AfterEach
    void tearDown() {
        if (lab != null) {
            lab.close();
        }
    }

    /** Writes the cluster key to a file that only the given user can read. */
    private static Path writeKeyFile(Path directory, String user) throws IOException {
        Path file =
                Files.writeString(directory.resolve("cluster.keys"), "bm9ib2R5IGhhcyB0aGlzIGtleSBidXQgdGhlIHRlc3Q=");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        return Files.setOwner(
                file, file.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(user));
    }

    /**
     * Starts a program with its output redirected to a file, so that it never blocks on a pipe. The returned process is
     * the program itself, not a shell.
     */
    private Process start(String host, Path log, List<String> command) {
        var all = new ArrayList<>(List.of("bash", "-c", "exec \"$@\" > " + log + " 2>&1", "bash"));
        all.addAll(command);
        return lab.start(host, all.toArray(String[]::new));
    }

    /** Returns the command line that runs an overlay-node command with {@code --join} as an unprivileged user. */
    private List<String> asNobody(String command, String... arguments) {
        var all = new ArrayList<>(OrdinaryUser.prefix());
        all.addAll(
                OwnProgram.with(usersClassPath, command, "--join", "192.168.39.1", "--key-file", usersKey.toString()));
        all.addAll(List.of(arguments));
        return all;
    }

    private static String read(Path file) {
        try {
            return Files.exists(file) ? Files.readString(file) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void awaitLine(Path log, String part) {
        await(() -> "no \"" + part + "\" in: " + read(log), () -> read(log).contains(part));
    }

    private void startNode(int number, String workload) throws IOException {
        String host = "h" + number;
        Path file = Files.writeString(directory.resolve(host + ".yaml"), """
                node: %s
                dataPath: {address: 192.168.39.%d}
                control: %s
                gossip: {join: [192.168.39.1], keyFile: %s}
                networks:
                  - {name: backend, encrypted: true, endpoints: [{name: %s, namespace: %s}]}
                """.formatted(
                        host, number, control(number), key, workload, lab.path(workload)));
        Path log = directory.resolve(host + ".log");
        start(
                host,
                log,
                OwnProgram.command(
                        "run",
                        "--config",
                        file.toString(),
                        "--state",
                        directory.resolve(host).toString()));
        awaitLine(log, "node " + host + " is ready");
    }

    private Path control(int number) {
        return directory.resolve("h" + number + ".sock");
    }

    private String runCommand(int number, String... arguments) {
        var all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--control", control(number).toString()));
        var out = new StringWriter();
        var err = new StringWriter();
        int code = Main.run(new PrintWriter(out, true), new PrintWriter(err, true), all.toArray(String[]::new));
        assertThat(code).as(err.toString()).isZero();
        return out.toString();
    }

    /** Starts two nodes with real servers as workloads: the JDK's web server and dnsmasq. */
    private void startWorkloads() throws IOException {
        startNode(1, "web");
        startNode(2, "dns");
        Files.writeString(directory.resolve("index.html"), SERVED);
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        lab.start(
                "web",
                java.toString(),
                "-m",
                "jdk.httpserver",
                "-b",
                "0.0.0.0",
                "-p",
                "80",
                "-d",
                directory.toString());
        lab.start("dns", NameServer.command("--address=/answer.test/192.0.2.42"));
    }

    @Test
    void anOrdinaryUserReachesWorkloadsAndLeavesNothingBehind() throws Exception {
        startWorkloads();

        Path log = directory.resolve("forward.log");
        Process forward = start("laptop", log, asNobody("forward", "8080", "web:80"));
        awaitLine(log, "127.0.0.1:8080 forwards to web:80 in network backend");
        await(() -> read(log), () -> fetch("http://127.0.0.1:8080/index.html").equals(SERVED));
        assertThat(runCommand(2, "status")).contains("192.168.39.3");

        // A second forwarder runs on another address of the same host.
        lab.ip("laptop", "address", "add", "192.168.39.4/24", "dev", NamespaceLab.UNDERLAY);
        Path names = directory.resolve("udp.log");
        start("laptop", names, asNobody("forward", "--data-path-addr", "192.168.39.4", "--udp", "5353", "dns:53"));
        awaitLine(names, "127.0.0.1:5353 forwards to dns:53 in network backend");
        await(
                () -> read(names),
                () -> lab.run(
                                "laptop",
                                "dig",
                                "+short",
                                "+tries=1",
                                "+time=2",
                                "-p",
                                "5353",
                                "@127.0.0.1",
                                "answer.test")
                        .output()
                        .contains("192.0.2.42"));

        // The first forwarder has the default ports on this address, so this command uses free ones.
        assertThat(fetchWithConnect()).startsWith("HTTP/1.1 200 OK").endsWith(SERVED);

        forward.destroy(); // SIGTERM
        assertThat(forward.waitFor()).isEqualTo(128 + 15);
        await(() -> runCommand(2, "status"), () -> !runCommand(2, "status").contains("192.168.39.3"));
        assertThat(runCommand(1, "ipam", "ls")).contains("3 of 253 granted, 2 in quarantine");

        assertThat(fetchWithConnect()).startsWith("HTTP/1.1 200 OK").endsWith(SERVED);
    }

    private String fetchWithConnect() {
        Path answer = directory.resolve("answer");
        var connect = new ArrayList<>(
                List.of("bash", "-c", "printf 'GET /index.html HTTP/1.0\\r\\n\\r\\n' | \"$@\" > " + answer, "bash"));
        connect.addAll(asNobody("connect", "--network", "backend", "web:80"));
        lab.run("laptop", connect.toArray(String[]::new)).orFail();
        return read(answer);
    }

    private String fetch(String url) {
        return lab.run("laptop", "curl", "--silent", "--max-time", "5", url).output();
    }
}
