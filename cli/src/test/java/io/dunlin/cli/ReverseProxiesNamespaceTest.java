package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the configurations and commands of {@code docs/networks/published-ports.md} verbatim. Each code block that is
 * run has a name after its language.
 * <pre>
 * h1 nginx web.1   h2 nginx web.2   h3 a proxy, edge.1   front HAProxy, no node   client 203.0.113.10
 *       └────────────────┴───── 192.168.39.0/24 ─┴─────────────────┴────────────────────┘
 * </pre>
 */
@Tag("slow")
class ReverseProxiesNamespaceTest {
    private static final Path PAGE = Path.of("..", "docs", "networks", "published-ports.md");
    private static final Pattern COMMAND = Pattern.compile("host(\\d)\\$ overlay-node (.*)");
    private static final Set<String> BOTH = Set.of("web.1", "web.2");
    private static final String FRONT = "front";
    private static final String FRONT_ADDRESS = "192.168.39.100";
    private static final int REQUESTS = 15_000;

    private SwarmLab swarm;
    private NamespaceLab lab;

    @TempDir
    private Path directory;

    @BeforeEach
    void setUp() throws IOException {
        swarm = SwarmLab.start(directory, "bash", "caddy", "curl", "haproxy", "nginx");
        lab = swarm.namespaces();
        command("sh network-command");
    }

    @AfterEach
    void tearDown() {
        if (swarm != null) {
            swarm.close();
        }
    }

    /** Returns the text of one code block of the page, such as {@code ```haproxy front}. */
    private static String block(String heading) throws IOException {
        Matcher block = Pattern.compile("^```" + heading + "\n(.*?)^```$", Pattern.MULTILINE | Pattern.DOTALL)
                .matcher(Files.readString(PAGE));
        assertThat(block.find()).as(PAGE + " has a block " + heading).isTrue();
        return block.group(1);
    }

    /** Runs each command of a code block on the host that its prompt names. */
    private void command(String heading) throws IOException {
        String edge = lab.path(swarm.host(3).workload()).toString();
        for (String line : block(heading).lines().toList()) {
            Matcher command = COMMAND.matcher(line.replace("/run/netns/edge", edge));
            assertThat(command.matches()).as(line).isTrue();
            swarm.host(Integer.parseInt(command.group(1)))
                    .command(command.group(2).split(" +", -1));
        }
    }

    private Path write(String file, String text) throws IOException {
        return Files.writeString(directory.resolve(file), text);
    }

    /** Starts a program with its output redirected to a file, so that it never blocks on a pipe. */
    private Process start(String namespace, Path log, String... command) {
        String[] all = {"bash", "-c", "exec \"$@\" > " + log + " 2>&1", "bash"};
        String[] whole = Arrays.copyOf(all, all.length + command.length);
        System.arraycopy(command, 0, whole, all.length, command.length);
        return lab.start(namespace, whole);
    }

    private static String read(Path file) {
        try {
            return Files.exists(file) ? Files.readString(file) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void awaitAnswers(String url, Set<String> backends) {
        await(swarm::logTails, () -> swarm.respondingBackends(url).equals(backends));
    }

    /**
     * Asserts that the proxy passes the real client address to the backend, even if the client sends a forged header.
     */
    private void assertForwarded(String url, String proxy) {
        assertThat(swarm.curl(url, "--header", "X-Forwarded-For: 192.0.2.66")
                        .orFail()
                        .output())
                .matches("web\\.[12] for=" + Pattern.quote(SwarmLab.CLIENT_ADDRESS + " " + proxy) + ".*\n");
    }

    /** Injects a failure while 20 requests are in flight at all times, and asserts that every request is answered. */
    private void assertNoneIsLost(String url, String host, Runnable failure) throws InterruptedException {
        Path answers = directory.resolve(host);
        // With --parallel, curl prints its progress despite --silent.
        String curl = "exec curl --silent --max-time 40 --parallel --parallel-max 20 \"$0\" 2> /dev/null";
        Process load = start(SwarmLab.CLIENT, answers, "bash", "-c", curl, url + "?[1-" + REQUESTS + "]");
        await(() -> read(answers).contains("web.2"));
        failure.run();
        assertThat(load.isAlive()).as("requests continue after the failure").isTrue();
        load.waitFor();
        assertThat(read(answers).lines()).hasSize(REQUESTS).allMatch(line -> line.startsWith("web."));
    }

    @Test
    void hostFailuresLoseNoRequest() throws Exception {
        lab.host(FRONT, FRONT_ADDRESS + "/24");
        swarm.routeToClient(FRONT);
        command("sh front-command");
        swarm.serve(1);
        swarm.serve(2);
        Path log = directory.resolve("haproxy.log");
        Path configuration = write("haproxy.cfg", block("haproxy front"));
        start(FRONT, log, "haproxy", "-db", "-f", configuration.toString());
        String url = "http://" + FRONT_ADDRESS + "/";
        awaitAnswers(url, BOTH);
        assertForwarded(url, FRONT_ADDRESS);

        assertNoneIsLost(url, "killed-host", () -> swarm.host(3).kill());
        await(() -> read(log), () -> read(log).contains("mesh/host3 is DOWN"));
        assertNoneIsLost(url, "isolated-host", () -> lab.ip("h2", "link", "set", NamespaceLab.UNDERLAY, "down"));
        assertThat(swarm.respondingBackends(url)).containsExactly("web.1");
    }

    @Test
    void haproxyFollowsTheBackendsOfAName() throws Exception {
        command("sh edge-commands");
        Path configuration = write("haproxy.cfg", block("haproxy behind"));
        start(
                swarm.host(3).workload(),
                directory.resolve("haproxy.log"),
                "haproxy",
                "-db",
                "-f",
                configuration.toString());
        String url = "http://" + Machine.address(1) + "/";
        await(swarm::logTails, () -> swarm.curl(url).output().contains("503"));

        command("sh dnsrr-command");
        swarm.serve(1);
        awaitAnswers(url, Set.of("web.1"));
        swarm.serve(2);
        awaitAnswers(url, BOTH);
        assertForwarded(url, "10.1.0.");

        swarm.host(2).command("service", "drain", "web", "web.2");
        awaitAnswers(url, Set.of("web.1"));
        swarm.host(2).command("endpoint", "detach", "web.2");
        swarm.attach(2, "web.2", "web");
        awaitAnswers(url, BOTH);
        swarm.host(1).command("endpoint", "detach", "web.1"); // without a drain
        awaitAnswers(url, Set.of("web.2"));
    }

    @Test
    void nginxAndCaddyFindServicesByName() throws Exception {
        command("sh edge-commands");
        swarm.serve(1);
        swarm.serve(2);
        Path site = write("site.conf", block("nginx behind"));
        Path nginx = write(
                "nginx.conf", """
                user root;
                daemon off;
                pid DIRECTORY/pid;
                error_log stderr;
                events {}
                http {
                    access_log off;
                    include SITE;
                }
                """.replace("DIRECTORY", directory.toString()).replace("SITE", site.toString()));
        assertFollowsService("nginx", "-p", directory.toString(), "-c", nginx.toString());

        Path caddy = write("Caddyfile", block("caddyfile behind"));
        String data = "XDG_DATA_HOME=" + directory;
        String state = "XDG_CONFIG_HOME=" + directory;
        assertFollowsService("env", data, state, "caddy", "run", "--config", caddy.toString());
    }

    /**
     * Asserts that a proxy that starts before its upstream service finds that service, and finds it again when its
     * address changes.
     */
    private void assertFollowsService(String... proxy) throws Exception {
        Process running = start(swarm.host(3).workload(), directory.resolve("proxy.log"), proxy);
        String url = "http://" + Machine.address(1) + "/";
        await(swarm::logTails, () -> swarm.curl(url).output().matches("(?s).*50[23].*"));

        swarm.host(1).command("service", "create", "--network", "backend", "web");
        awaitAnswers(url, BOTH);
        assertForwarded(url, "10.1.0.");

        swarm.host(1).command("service", "rm", "web");
        // gets a new address, because the old one is quarantined for a while
        swarm.host(1).command("service", "create", "--network", "backend", "web");
        awaitAnswers(url, BOTH);

        swarm.host(1).command("service", "rm", "web");
        running.destroy();
        running.waitFor();
    }
}
