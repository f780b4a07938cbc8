package io.dunlin.links;

import static io.dunlin.links.LinkedMember.LIMITS;
import static io.dunlin.links.LinkedMember.TIMEOUT;
import static io.dunlin.links.LinkedMember.await;
import static io.dunlin.links.LinkedMember.failureOf;
import static io.dunlin.links.LinkedMember.key;
import static io.dunlin.links.LinkedMember.next;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.dunlin.gossip.Gossip;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.links.LinkException.Reason;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class LinkDialerTest {
    @RegisterExtension
    final Resources resources = new Resources();

    private final LinkDialer dialer = new LinkDialer(LinkSettings.NONE, System::nanoTime, new SecureRandom());

    private LinkedMember member(String name) throws IOException {
        return resources.add(new LinkedMember(name));
    }

    private HostPort echoServer() throws IOException {
        return resources.server(connection -> {
            connection.getInputStream().transferTo(connection.getOutputStream());
            connection.close();
        });
    }

    @Tag("slow")
    @Test
    void skipsClosedAndSilentAddressesAndRemembersWhatWorked() throws Exception {
        LinkedMember a = member("a");
        LinkedMember b = member("b");
        var silentConnections = new AtomicInteger();
        HostPort[] addresses = {
            resources.closedPort(), resources.server(_ -> silentConnections.incrementAndGet()), b.tlsPort
        };

        assertThat(a.dial(addresses).get().kind()).isEqualTo(Link.Kind.TLS);
        await(() -> b.count(LinkCounter.REFUSED_BROKEN) >= 1);
        assertThat(silentConnections).hasPositiveValue();

        assertThat(a.links.dialer().routesTo(List.of(addresses)).getFirst())
                .isEqualTo(new Route(b.tlsPort, null, true));
    }

    @Test
    void triesDirectRoutesBeforeTheProxyAndTlsFirstOnPort443() {
        HttpProxy proxy = HttpProxy.parse("proxy.test:3128", "inside.test");
        var outside = new HostPort("outside.test", 443);
        var inside = new HostPort("inside.test", 7946);
        var proxied = new LinkDialer(new LinkSettings(null, proxy, () -> 0), System::nanoTime, new SecureRandom());

        assertThat(proxied.routesTo(List.of(outside, inside, outside)))
                .containsExactly(
                        new Route(outside, null, true),
                        new Route(inside, null, false),
                        new Route(outside, proxy, true));
    }

    @Test
    void saysWhyEachAddressFailed() throws Exception {
        LinkedMember a = member("a");
        HostPort closed = resources.closedPort();
        Gossip withoutLinks =
                resources.add(Gossip.start(GossipConfig.named("old").listen("127.0.0.1:0")));
        var old = new HostPort(
                LinkedMember.LOOPBACK, withoutLinks.local().address().getPort());

        assertThat(failureOf(a.dial(closed)).reason()).isEqualTo(Reason.UNREACHABLE);
        assertThat(failureOf(a.dial()).reason()).isEqualTo(Reason.UNREACHABLE);
        assertThat(failureOf(a.dial(echoServer())).reason()).isEqualTo(Reason.UNSUPPORTED);
        LinkException both = failureOf(a.dial(closed, old));
        assertThat(both.reason()).isEqualTo(Reason.UNSUPPORTED);
        assertThat(both).hasMessageContainingAll(closed + ": ", old + ": the port is open but does not accept links");

        HostPort silent = resources.server(_ -> {});
        HostPort stalling = resources.server(
                connection -> connection.getOutputStream().write(new byte[] {(byte) 0xD1, 'A', 'C', 'K', 0}));
        for (HostPort slow : List.of(silent, stalling)) {
            LinkException late = failureOf(a.links.dial(List.of(slow), null, Duration.ofMillis(300)));
            assertThat(late.reason()).isEqualTo(Reason.UNREACHABLE);
            assertThat(late).hasMessageStartingWith(slow + ": ");
        }
    }

    @Test
    void reportsAProxysRefusalWithoutTheCredentials() throws Exception {
        BlockingQueue<List<String>> requests = new LinkedBlockingQueue<>();
        HostPort proxy = resources.server(connection -> {
            var reader = new BufferedReader(new InputStreamReader(connection.getInputStream(), US_ASCII));
            requests.add(reader.lines().takeWhile(line -> !line.isEmpty()).toList());
            connection.getOutputStream().write("HTTP/1.1 407 wrong: sesame\r\n\r\n".getBytes(US_ASCII));
        });
        var identity = new Links.Identity("a", "", KeyRing.of(key(1)));
        LinkedMember a = resources.add(
                new LinkedMember(identity, HttpProxy.parse("http://Aladdin:open%20sesame@" + proxy, ""), LIMITS));
        HostPort target = resources.closedPort();

        assertThat(failureOf(a.dial(target)))
                .hasMessageContaining("through the proxy " + proxy + ": the proxy answered with status 407: check")
                .hasMessageNotContaining("sesame");
        assertThat(next(requests)) // The credentials are the example of RFC 7617.
                .containsExactly(
                        "CONNECT " + target + " HTTP/1.1",
                        "Host: " + target,
                        "Proxy-Authorization: Basic QWxhZGRpbjpvcGVuIHNlc2FtZQ==");
    }

    @Tag("slow")
    @Test
    void aSilentProxyDoesNotDelayTheResultForAnOlderNode() throws Exception {
        HttpProxy silent = HttpProxy.parse(resources.server(_ -> {}).toString(), "");
        var identity = new Links.Identity("a", "", KeyRing.of(key(1)));
        LinkedMember a = resources.add(new LinkedMember(identity, silent, LIMITS));

        var dial = a.links.dial(List.of(resources.server(Socket::close)), null, Duration.ofHours(1));
        await(dial::isDone);
        assertThat(failureOf(dial).reason()).isEqualTo(Reason.UNSUPPORTED);
    }

    @Test
    void aLinkThroughAProxyKnowsTheAddressOfItsMember() throws Exception {
        LinkedMember b = member("b");
        HostPort proxy = resources.server(client -> {
            var reader = new BufferedReader(new InputStreamReader(client.getInputStream(), US_ASCII));
            var _ = reader.lines().takeWhile(line -> !line.isEmpty()).toList();
            Socket member = resources.connect(b.plainPort);
            client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(US_ASCII));
            Resources.inBackground(() -> member.getInputStream().transferTo(client.getOutputStream()));
            client.getInputStream().transferTo(member.getOutputStream());
        });
        var identity = new Links.Identity("a", "", KeyRing.of(key(1)));
        LinkedMember a = resources.add(new LinkedMember(identity, HttpProxy.parse(proxy.toString(), ""), LIMITS));
        HostPort target = resources.closedPort();

        Link link = a.dial(target).get();
        assertThat(link.kind()).isEqualTo(Link.Kind.PROXY);
        assertThat(link.remoteAddress()).isEqualTo(proxy.address());
        assertThat(link.dialedAddress()).contains(target);
    }

    @Test
    void passesAConnectionOnToTheFirstManagerThatIsReachable() throws Exception {
        LinkedMember b = member("b");
        assertThatThrownBy(() -> dialer.dialManager(List.of(b.plainPort), TIMEOUT))
                .isInstanceOfSatisfying(
                        LinkException.class, e -> assertThat(e.reason()).isEqualTo(Reason.NO_MANAGER));
        var managers = List.of(resources.closedPort().address(), echoServer().address());
        b.links.server().serveManagers(() -> managers);
        byte[] data = new byte[2 << 20];
        new Random(1).nextBytes(data);

        for (HostPort port : List.of(b.plainPort, b.tlsPort)) {
            Socket socket = resources.add(dialer.dialManager(List.of(port), TIMEOUT));
            Resources.inBackground(() -> socket.getOutputStream().write(data));
            assertThat(socket.getInputStream().readNBytes(data.length)).isEqualTo(data);
        }
    }

    @Test
    void aSocketInsideTlsBehavesLikeOneOfTheJdk() throws Exception {
        LinkedMember b = member("b");
        HostPort manager = resources.server(connection -> {
            connection.getOutputStream().write(connection.getInputStream().readNBytes(3));
            connection.close();
        });
        b.links.server().serveManagers(() -> List.of(manager.address()));

        assertThat(observe(resources.add(dialer.dialManager(List.of(b.tlsPort), TIMEOUT))))
                .isEqualTo(observe(resources.connect(manager)));
    }

    private static List<Object> observe(Socket socket) throws IOException {
        var in = socket.getInputStream();
        var seen = new ArrayList<Object>(List.of(socket.isConnected(), socket.isClosed(), socket.getInetAddress()));
        socket.setSoTimeout(20);
        seen.add(catchThrowable(in::read).getClass());
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        socket.getOutputStream().write(200);
        socket.getOutputStream().write(new byte[] {0, 1, 2, 3}, 1, 2);
        seen.addAll(List.of(socket.getSoTimeout(), in.read(new byte[0]), in.read(), in.read(), in.read(), in.read()));
        in.close();
        seen.addAll(List.of(
                socket.isClosed(), catchThrowable(() -> socket.getOutputStream().write(1)) instanceof IOException));
        return seen;
    }
}
