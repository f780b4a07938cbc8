package io.dunlin.node.edge.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dunlin.testkit.Await;
import io.dunlin.testkit.NameServer;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests how third-party programs see the files under {@code ip netns exec}, in a namespace where dnsmasq acts as the
 * gateway.
 */
@Timeout(60)
class NamespaceResolvConfNamespaceTest {
    private static final String WORKLOAD = "workload";

    @TempDir
    private Path directory;

    private NamespaceLab lab;
    private NamespaceResolvConf files;
    private Path hostsLookup;

    @BeforeEach
    void setUp() throws IOException {
        Optional<String> obstacle = NamespaceLab.obstacle("getent", "dnsmasq", "gcc");
        assumeTrue(obstacle.isEmpty(), obstacle::get);
        lab = new NamespaceLab(1500).namespace(WORKLOAD);
        hostsLookup = Files.writeString(
                directory.resolve("nsswitch.conf"), "passwd: files\nhosts: files resolve [!UNAVAIL=return] dns\n");
        files = new NamespaceResolvConf(
                NamespaceResolvConf.ROOT, "names-test", new WritingProcess(Path.of("/proc")), hostsLookup);
    }

    @AfterEach
    void tearDown() throws IOException {
        if (lab != null) {
            files.remove(namespace());
            lab.close();
        }
    }

    private String namespace() {
        return String.valueOf(lab.path(WORKLOAD).getFileName());
    }

    /**
     * The source of a fake libnss_resolve.so.2 whose daemon knows only the host's networks, and reports other names as
     * not found (nss-resolve(8)).
     */
    private static final String HOSTS_DAEMON = """
            #include <netdb.h>
            #include <nss.h>
            #include <stddef.h>

            enum nss_status _nss_resolve_gethostbyname3_r(const char *name, int family, struct hostent *host, char *buffer,
                    size_t bytes, int *error, int *host_error, void *ttl, char **canonical) {
                *host_error = HOST_NOT_FOUND;
                return NSS_STATUS_NOTFOUND;
            }

            enum nss_status _nss_resolve_gethostbyname2_r(const char *name, int family, struct hostent *host, char *buffer,
                    size_t bytes, int *error, int *host_error) {
                return _nss_resolve_gethostbyname3_r(name, family, host, buffer, bytes, error, host_error, 0, 0);
            }
            """;

    @Test
    void namesResolveThroughTheGatewayEvenIfTheHostUsesADaemon() throws IOException {
        Path source = Files.writeString(directory.resolve("daemon.c"), HOSTS_DAEMON);
        String module = directory.resolve("libnss_resolve.so.2").toString();
        Program.run(NamespaceLab.SHORT, List.of("gcc", "-shared", "-fPIC", "-o", module, source.toString()))
                .orFail();
        lab.ip(WORKLOAD, "link", "set", "lo", "up");
        lab.start(WORKLOAD, NameServer.command("--listen-address=127.0.0.1", "--host-record=web,10.0.0.9"));
        files.write(namespace(), addresses("127.0.0.1"), List.of());
        Await.await(() -> getentWeb().output().startsWith("10.0.0.9 "));

        Path lookup = NamespaceResolvConf.ROOT.resolve(namespace()).resolve("nsswitch.conf");
        String ours = Files.readString(lookup);
        InPlaceWriter.write(lookup, Files.readAllBytes(hostsLookup));
        assertThat(getentWeb().status()).as("as the host has it").isEqualTo(2);
        Files.writeString(lookup, ours);
        assertThat(getentWeb().status()).isZero();
    }

    private Program.Result getentWeb() {
        return lab.run(WORKLOAD, "env", "LD_LIBRARY_PATH=" + directory, "getent", "hosts", "web");
    }

    @Test
    void runningProgramsSeeAnUpdate() throws IOException {
        files.write(namespace(), addresses("10.0.0.1", "fd00::1"), List.of("example.com"));
        Path ready = directory.resolve("ready");
        Process program = lab.start(
                WORKLOAD,
                "bash",
                "-c",
                "touch " + ready + "; until grep -qx 'nameserver 10.9.0.1' /etc/resolv.conf; do sleep 0.02; done");
        Await.await(() -> Files.exists(ready));
        files.change(namespace(), addresses("10.9.0.1"), List.of());
        assertThat(program.onExit().join().exitValue()).isZero();
    }

    private static List<IpAddress> addresses(String... texts) {
        return Stream.of(texts).map(IpAddress::parse).toList();
    }
}
