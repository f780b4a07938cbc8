package io.dunlin.interop.patch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Jdk;
import io.dunlin.interop.lab.Jvm;
import io.dunlin.interop.lab.Lab;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class JdkPatchesTest {
    /** By default, the JVM does not verify the classes of the JDK, patched or not. */
    private static final String VERIFY = "-Xverify:all";

    @RegisterExtension
    final Lab lab = new Lab();

    @Test
    void namesAndInterfacesAreTheOverlaysEvenAfterAnotherAgentReloadsTheirClasses() throws IOException {
        Host first = lab.loopbackHost();
        String db =
                first.java(Peer.class).agent("name=db,network=backend").start().awaitValue("peer at ");
        Host second = lab.loopbackHost();
        // The node looks up its seed before main sets the lifetime of the cache. The overlay's db hides the host's.
        Path hosts = second.write("hosts", first.address() + " seed\n127.0.0.6 db\n127.0.0.7 printer\n");

        Child probe = second.java(NamesProbe.class, db)
                .options(VERIFY, "-Djdk.net.hosts.file=" + hosts, OtherAgent.option(second.directory()))
                .agent("name=web,network=backend,join=seed")
                .start();

        byte[] own = InetAddress.ofLiteral(probe.awaitValue("own address: ")).getAddress();
        assertThat(Integer.parseInt(probe.awaitValue("mtu: "))).isBetween(1280, 65_535);
        assertThat(probe.awaitSuccess().lines())
                .contains(
                        "local host: web web",
                        "own name: true",
                        "forward: [DB/" + db + "]",
                        "reverse: db db",
                        "localhost: true",
                        "unknown: UnknownHostException",
                        "host name: printer/127.0.0.7",
                        "host name, uncached: printer/127.0.0.8",
                        "host reverse: printer",
                        "unused address has no name: true",
                        "reachable: true true false",
                        "reachable from loopback: false",
                        "first interface: name:dunlin0 (dunlin0)",
                        "stream: true",
                        "found: true true true",
                        "addresses: true",
                        "prefix length: 18",
                        "flags: [true, false, false, false, false]",
                        "relatives: null 0",
                        "mac: 0242" + HexFormat.of().formatHex(own),
                        "host loopback: true",
                        "provider: OverlaySelectorProvider",
                        "internals open: false",
                        "internals exported: false");
    }

    @Test
    void theApplicationKeepsItsResolverProvider() {
        String output = lab.loopbackHost()
                .java(ResolverProbe.class)
                .agent("name=web,network=backend")
                .run();

        assertThat(output.lines()).contains("own resolver: /127.0.0.9", "overlay first: true");
    }

    @Test
    void aConfiguredSelectorProviderOpensTheHostsChannels() {
        String output = lab.loopbackHost()
                .java(SelectorProviderProbe.class)
                .options(
                        "--add-exports=java.base/sun.nio.ch=ALL-UNNAMED",
                        "-Djava.nio.channels.spi.SelectorProvider=" + SelectorProviderProbe.class.getName())
                .agent("name=web,network=backend")
                .run();

        assertThat(output.lines())
                .contains("host connections by the configured provider: 1", "overlay connection: true");
    }

    @Test
    void theJdkTreatsTheAgentsChannelsLikeItsOwn() {
        String output = lab.loopbackHost()
                .java(ChannelsProbe.class)
                .options(VERIFY, "-esa")
                .agent("name=web,network=backend")
                .run();

        assertThat(output.lines())
                .contains(
                        "overlay echo: true",
                        "host echo: true",
                        "overlay transfer: true",
                        "host transfer: true",
                        "overlay path: direct buffer",
                        "host path: kernel",
                        "inherited channel: null",
                        "descriptor channel: 1",
                        "provider in a completion handler: OverlaySelectorProvider",
                        "provider on a thread of the JDK: OverlaySelectorProvider");
    }

    @Test
    void aProgramOnTheModulePathThatConsistsOfJdkCodeIsOnTheOverlay() {
        Host host = lab.loopbackHost();
        Jvm server = host.java(List.of(), "--module=jdk.httpserver", "--bind-address", "web", "--port", "8000");

        // The server can bind to that address only if the name and its channel are the overlay's.
        assertThat(server.agent("name=web,network=backend").start().awaitLine("URL http://"))
                .contains("http://10.");
    }

    @Test
    void aJdkThatLacksAPatchedMethodIsRefusedBeforeMain() throws IOException {
        assertRefused(
                "java.net.NetworkInterface:isPointToPoint", "java.net.NetworkInterface.isPointToPoint()Z is missing");
    }

    @Test
    void aJdkWhosePatchedMethodHasAnotherPurposeIsRefusedBeforeMain() throws IOException {
        assertRefused("java.net.InetAddress:cache", "getAllByName0(", "does not use java.net.InetAddress.cache");
    }

    @Test
    void aJdkThatBypassesAPatchedMethodIsRefusedBeforeMain() throws IOException {
        assertRefused(
                "java.net.Socket:createPlatformSocketImpl",
                "java.net.Socket.<init> does not call static java.net.SocketImpl.createPlatformSocketImpl(");
    }

    private void assertRefused(String renamed, String... problem) throws IOException {
        Host host = lab.loopbackHost();

        Child refused = host.java(OtherAgent.class)
                .options(OtherAgent.option(host.directory()) + "=" + renamed)
                .agent("name=web,network=backend")
                .start();

        refused.awaitLine("does not support JDK");
        // Since JDK 26, an ordinary exit from premain takes a minute.
        assertThat(assertTimeout(Duration.ofSeconds(45), refused::awaitExit)).isOne();
        assertThat(refused.output().lines().filter(line -> !line.startsWith("dunlin: waiting up to")))
                .singleElement()
                .asString()
                .startsWith("dunlin: error: the agent does not support JDK " + Jdk.TESTED.feature())
                .contains(problem)
                .contains("use JDK 25 or 26");
    }
}
