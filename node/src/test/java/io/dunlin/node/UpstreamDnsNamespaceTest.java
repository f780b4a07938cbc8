package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dunlin.node.edge.dns.NamespaceResolvConf;
import io.dunlin.testkit.Await;
import io.dunlin.testkit.NameServer;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests DNS forwarding with two node processes. The first host runs dnsmasq, which is the name server in its
 * resolv.conf:
 * <pre>
 *   dig, getent                                               ─┐ on "backend" 10.0.0.0/24, and
 *   w1 eth0 10.0.0.2, eth1 10.1.0.2     w2 eth0 10.0.0.3, …   ─┘ "closed" 10.1.0.0/24, which is internal
 *        │                                    │
 *   h1: n1, 192.168.39.1 ──── gossip ──── h2: n2, 192.168.39.2
 *        └ dnsmasq 127.0.0.1
 * </pre>
 */
@Timeout(180)
@Tag("slow")
class UpstreamDnsNamespaceTest {
    private static final String HOSTS_RESOLVER = "127.0.0.1";
    private static final int TASKS = 60;

    @TempDir
    private Path directory;

    private NamespaceLab lab;
    private NamespaceResolvConf hostFiles;
    private Process dnsmasq;
    private DnsNodeProcess n1;
    private DnsNodeProcess n2;

    @BeforeEach
    void start() throws IOException {
        Hosts.assumePossible("dig", "getent", "dnsmasq");
        lab = new NamespaceLab(1500)
                .host("h1", "192.168.39.1/24")
                .host("h2", "192.168.39.2/24")
                .namespace("w1")
                .namespace("w2")
                .namespace("c1")
                .namespace("c2");
        hostFiles = new NamespaceResolvConf(NamespaceResolvConf.ROOT, "names-test");
        hostFiles.write(namespace("h1"), List.of(IpAddress.parse(HOSTS_RESOLVER)), List.of());
        Files.writeString(fileOf("h1"), "search corp.test\noptions timeout:3 attempts:1\n", StandardOpenOption.APPEND);
        startDnsmasq(HOSTS_RESOLVER);
        n1 = DnsNodeProcess.start(lab, 1, "192.168.39.1", "192.168.39.2");
        n2 = DnsNodeProcess.start(lab, 2, "192.168.39.2", "192.168.39.1");
    }

    private void startDnsmasq(String address) {
        Stream<String> records = Stream.concat(
                Stream.of(
                        "--bind-interfaces",
                        "--listen-address=" + address,
                        "--local-ttl=1",
                        "--local=/corp.test/",
                        "--host-record=outside.test,192.0.2.7,2001:db8::7",
                        "--host-record=intranet.corp.test,192.0.2.8"),
                Stream.iterate(0, i -> i + 1)
                        .limit(TASKS)
                        .map(i -> "--txt-record=big.test,text number " + i + " of sixty, and more"));
        dnsmasq = lab.start("h1", NameServer.command(records.toArray(String[]::new)));
        await("h1", address, "outside.test", "192.0.2.7");
    }

    @AfterEach
    void tearDown() throws IOException {
        if (lab != null) {
            for (DnsNodeProcess node :
                    Stream.of(n1, n2).filter(Objects::nonNull).toList()) {
                node.stop();
            }
            hostFiles.remove(namespace("h1"));
            lab.close();
        }
    }

    private String namespace(String name) {
        return String.valueOf(lab.path(name).getFileName());
    }

    private Path fileOf(String name) {
        return NamespaceResolvConf.ROOT.resolve(namespace(name)).resolve("resolv.conf");
    }

    private String dig(String where, String... arguments) {
        return lab.run(
                        where,
                        Stream.concat(Stream.of("dig", "+tries=1", "+time=15"), Stream.of(arguments))
                                .toArray(String[]::new))
                .output();
    }

    /** Waits until the name resolves to the given answer. An empty answer means that the name does not exist. */
    private void await(String where, String server, String name, String answer) {
        String asked = "until [ \"$(dig +short +tries=1 +time=1 @" + server + " " + name + " 2>/dev/null)\" = \""
                + answer + "\" ]; do :; done";
        lab.run(where, "timeout", "19", "bash", "-c", asked).orFail();
    }

    @Test
    void externalNamesAreForwardedToTheHostResolver() {
        assertThat(lab.run("w1", "getent", "ahostsv4", "outside.test").orFail().output())
                .startsWith("192.0.2.7 ");
        assertThat(dig("w1", "@10.0.0.1", "+short", "Outside.test", "AAAA")).isEqualTo("2001:db8::7\n");
        assertThat(dig("w1", "@10.0.0.1", "+tcp", "+short", "outside.test")).isEqualTo("192.0.2.7\n");
        assertThat(dig("w1", "@10.0.0.1", "+short", "big.test", "TXT").lines().filter(line -> line.startsWith("\"")))
                .as("a response that needs TCP on both hops")
                .hasSize(TASKS);
        assertThat(dig("w1", "@10.0.0.1", "+short", "w1"))
                .as("overlay names take precedence")
                .isEqualTo("10.0.0.2\n");
        assertThat(dig("w1", "@10.1.0.1", "+short", "outside.test"))
                .as("from a workload on both networks")
                .isEqualTo("192.0.2.7\n");
        assertThat(dig("c1", "@10.1.0.1", "outside.test"))
                .as("from a workload on the internal network only")
                .contains("status: NXDOMAIN");
        assertThat(dig("c1", "@10.1.0.1", "+tcp", "outside.test")).contains("status: NXDOMAIN");
    }

    @Test
    void aDeadResolverCausesServfailUntilItRestarts() {
        dnsmasq.destroyForcibly().onExit().join();
        assertThat(dig("w1", "@10.0.0.1", "outside.test")).contains("status: SERVFAIL");
        assertThat(dig("w1", "@10.0.0.1", "+tcp", "outside.test")).contains("status: SERVFAIL");
        assertThat(dig("w1", "@10.0.0.1", "+short", "w1")).isEqualTo("10.0.0.2\n");
        startDnsmasq(HOSTS_RESOLVER);
        assertThat(dig("w1", "@10.0.0.1", "+short", "outside.test")).isEqualTo("192.0.2.7\n");
    }

    @Test
    void cachedNamesAreServedWhileTheResolverIsDown() {
        assertThat(dig("w1", "@10.0.0.1", "+short", "outside.test")).isEqualTo("192.0.2.7\n");
        dnsmasq.destroyForcibly().onExit().join();
        String[] old = {"@10.0.0.1", "+noall", "+answer", "outside.test"};
        // a stale record is served with a TTL of 30 s
        Await.await(() -> dig("w1", old).contains("\t30\tIN\tA\t192.0.2.7\n"));
        assertThat(dig("w1", "@10.0.0.1", "never-asked.test")).contains("status: SERVFAIL");
    }

    /** musl queries the name unchanged, so the node has to apply the search domains. */
    @Test
    void muslFindsShortNamesOfTheHostsDomain() throws IOException {
        assumeTrue(Program.isInstalled("musl-gcc"), "no musl-gcc: musl-tools is not installed");
        Path source = Files.writeString(directory.resolve("lookup.c"), """
                #include <arpa/inet.h>
                #include <netdb.h>
                #include <stdio.h>

                int main(int count, char **arguments) {
                    struct addrinfo hints = {.ai_socktype = SOCK_STREAM}, *found;
                    int failure = getaddrinfo(arguments[1], 0, &hints, &found);
                    return !puts(failure ? gai_strerror(failure) : inet_ntoa(((struct sockaddr_in *)found->ai_addr)->sin_addr));
                }
                """);
        String program = directory.resolve("lookup").toString();
        Program.run(NamespaceLab.SHORT, List.of("musl-gcc", "-static", "-o", program, source.toString()))
                .orFail();
        Await.await(
                () -> lab.run("w1", program, "intranet").output()
                        + dig("w1", "@10.0.0.1", "intranet")
                        + dig("w1", "@10.0.0.1", "intranet", "AAAA"),
                () -> lab.run("w1", program, "intranet").output().equals("192.0.2.8\n"));
        assertThat(lab.run("w1", program, "w1").output()).isEqualTo("10.0.0.2\n");
        assertThat(lab.run("w1", "getent", "ahostsv4", "intranet").orFail().output())
                .startsWith("192.0.2.8 ")
                .contains("intranet.corp.test");
    }

    @Test
    void aChangedHostResolverIsUsedWithoutARestart() throws IOException {
        dnsmasq.destroyForcibly().onExit().join();
        startDnsmasq("127.0.0.2");
        assertThat(dig("w1", "@10.0.0.1", "outside.test")).contains("status: SERVFAIL");
        Files.writeString(fileOf("h1"), Files.readString(fileOf("h1")).replace("127.0.0.1", "127.0.0.2"));
        assertThat(dig("w1", "@10.0.0.1", "+short", "outside.test")).isEqualTo("192.0.2.7\n");
    }

    @Test
    void namesOfAKilledNodeDisappearUntilItRestarts() {
        await("w1", "10.0.0.1", "w2", "10.0.0.3");
        await("w1", "10.1.0.1", "w2", "10.1.0.3");
        n2.kill();
        await("w1", "10.1.0.1", "w2", "");
        await("w1", "10.0.0.1", "w2", "");
        assertThat(dig("c1", "@10.1.0.1", "w2")).contains("status: NXDOMAIN");
        assertThat(dig("w1", "@10.1.0.1", "+short", "w1.closed")).isEqualTo("10.1.0.2\n");
        n2 = DnsNodeProcess.start(lab, 2, "192.168.39.2", "192.168.39.1");
        await("w1", "10.1.0.1", "w2", "10.1.0.3");
        await("w2", "10.0.0.1", "w1.backend", "10.0.0.2");
        n2.stop();
        assertThat(fileOf("w2").getParent()).as("removed on shutdown").doesNotExist();
    }
}
