package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.lb.dns.upstream.UpstreamConfig;
import io.dunlin.node.NodeConfig.SocketKind;
import io.dunlin.testkit.Await;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Ipv6Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.Cidr;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * Tests DNS queries from in-memory endpoints to their gateway. The test acts as the upstream server, on loopback. Needs
 * no privileges.
 */
@Timeout(60)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class GatewayDnsTest {
    private static final Duration TEN_SECONDS = Duration.ofSeconds(10);
    private static final int CLIENT_PORT = 40_000;
    private static final int HEADERS = 28;
    private static final int MOST_IN_FLIGHT = 3;
    private static final int SHARE = 2;
    private static final EndpointOptions GATEWAY = EndpointOptions.DEFAULT.gateway();

    /** The gateway is a way out, but relays nothing that these tests send. */
    private static final GatewayRules NODE_RULES =
            GatewayRules.DEFAULT.allow(ranges("198.51.100.0/24 203.0.113.0/24 2001:db8::/32"));

    private DatagramSocket upstream;
    private InetSocketAddress server;
    private OverlayNode node;
    private OverlayNetwork backend;
    private Endpoint web;

    @BeforeEach
    void start() throws IOException {
        upstream = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        server = (InetSocketAddress) upstream.getLocalSocketAddress();
        upstream.setSoTimeout((int) TEN_SECONDS.toMillis());
        startNode(Duration.ofSeconds(20));
    }

    private void startNode(Duration patience) throws IOException {
        var servers = UpstreamConfig.of(List.of())
                .servers(List.of(server))
                .timeout(patience)
                .inFlight(MOST_IN_FLIGHT, SHARE);
        node = OverlayNode.start(
                NodeConfig.named("n1")
                        .dataPath("127.0.13.1")
                        .port(FreePort.find())
                        .underlayMtu(1500)
                        .socket(SocketKind.PORTABLE)
                        .names(NamesConfig.DEFAULT.upstream(servers).ttlSeconds(17)),
                NodeOptions.DEFAULT.gateway(NODE_RULES));
        backend = node.network(
                NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24").subnet("fd00::/64"));
        web = backend.attach(EndpointSpec.named("web").address("10.0.0.2").inMemory(), GATEWAY);
    }

    @AfterEach
    void end() throws IOException {
        node.close();
        upstream.close();
    }

    private static Message query(String name) throws IOException {
        return Message.newQuery(Record.newRecord(Name.fromString(name + "."), Type.A, DClass.IN));
    }

    private static Message send(Endpoint from, String gateway, String name) throws IOException {
        Message query = query(name);
        String address = from.spec().addresses().getFirst().toString();
        assertThat(from.packets()
                        .write(ByteBuffer.wrap(Ipv4Packet.of(address, gateway)
                                .carrying(Transport.udp(CLIENT_PORT, 53, query.toWire()))
                                .bytes())))
                .isTrue();
        return query;
    }

    /** Receives the complete response to the query, which must be the next packet. */
    private static Message receive(Endpoint at, Message query) throws IOException, InterruptedException {
        var into = ByteBuffer.allocate(1500);
        assertThat(at.packets().read(into, TEN_SECONDS))
                .as("an answer for %s", at.spec().name())
                .isGreaterThan(HEADERS);
        var answer = new Message(Arrays.copyOfRange(into.array(), HEADERS, into.position()));
        assertThat(answer.getHeader().getID()).isEqualTo(query.getHeader().getID());
        assertThat(answer.getQuestion()).isEqualTo(query.getQuestion());
        return answer;
    }

    private Message ask(String name) throws IOException, InterruptedException {
        return receive(web, send(web, "10.0.0.1", name));
    }

    private static List<String> addresses(Message answer) {
        assertThat(answer.getRcode()).isEqualTo(Rcode.NOERROR);
        return answer.getSection(Section.ANSWER).stream()
                .map(record -> ((ARecord) record).getAddress().getHostAddress())
                .toList();
    }

    @Test
    void aWorkloadBehindAnEnginesResolverIsAnsweredWhicheverServerItAsks() throws IOException, InterruptedException {
        Endpoint container = backend.attach(
                EndpointSpec.named("container").address("10.0.0.3").inMemory(), GATEWAY.interceptAllDns());

        assertThat(addresses(receive(container, send(container, "192.0.2.53", "web"))))
                .containsExactly("10.0.0.2");
        Message beyond = send(container, "192.0.2.53", "example.org");
        answerUpstream(takeUpstream());
        assertThat(addresses(receive(container, beyond))).containsExactly("192.0.2.7");
        send(web, "192.0.2.53", "web"); // this endpoint's queries are not intercepted
        Await.await(() -> node.stats().drops().getOrDefault(DropReason.OUTSIDE_REFUSED, 0L) == 1);
    }

    @Test
    void aWorkloadWithItsOwnServersIsAnsweredOnlyForOverlayNames() throws IOException, InterruptedException {
        backend.useOwnDnsServers("container", true);
        web.close(); // Without any gateway in the network, a query that is not intercepted is dropped.
        Endpoint container = backend.attach(
                EndpointSpec.named("container").address("10.0.0.3").inMemory(),
                EndpointOptions.DEFAULT.interceptAllDns());
        web = backend.attach(EndpointSpec.named("web").address("10.0.0.2").inMemory());
        backend.useOwnDnsServers("web", true);

        for (Endpoint client : List.of(container, web)) {
            send(client, "198.51.100.53", "example.org");
            assertThat(addresses(receive(client, send(client, "198.51.100.53", "web"))))
                    .containsExactly("10.0.0.2");
        }
        Await.await(() -> node.stats().drops().getOrDefault(DropReason.UNKNOWN_DESTINATION, 0L) == 2);

        backend.useOwnDnsServers("container", false);
        assertThat(receive(container, send(container, "198.51.100.53", "example.org"))
                        .getRcode())
                .isEqualTo(Rcode.NXDOMAIN);
    }

    @Test
    void theNodeAnswersForAServerThatTheGatewayBlocks() throws IOException, InterruptedException {
        backend.useOwnDnsServers("web", true);

        Message query = send(web, "169.254.0.53", "example.org");
        answerUpstream(takeUpstream());

        assertThat(addresses(receive(web, query))).containsExactly("192.0.2.7");
    }

    @Test
    void theNodeAnswersForAServerThatTheEndpointsRulesBlock() throws IOException, InterruptedException {
        GatewayRules rules = GatewayRules.DEFAULT.deny(List.of(Cidr.parse("198.51.100.0/24")));
        Endpoint box =
                backend.attach(EndpointSpec.named("box").address("10.0.0.77").inMemory(), GATEWAY.egress(rules));
        backend.useOwnDnsServers("box", true);

        Message query = send(box, "198.51.100.53", "example.org");
        answerUpstream(takeUpstream());

        assertThat(addresses(receive(box, query))).containsExactly("192.0.2.7");
    }

    /** Receives the node's next upstream query. */
    private DatagramPacket takeUpstream() throws IOException {
        var packet = new DatagramPacket(new byte[1500], 1500);
        upstream.receive(packet);
        return packet;
    }

    private void answerUpstream(DatagramPacket asked) throws IOException {
        var query = new Message(Arrays.copyOf(asked.getData(), asked.getLength()));
        var answer = new Message(query.getHeader().getID());
        answer.getHeader().setFlag(Flags.QR);
        answer.addRecord(query.getQuestion(), Section.QUESTION);
        answer.addRecord(
                new ARecord(query.getQuestion().getName(), DClass.IN, 60, InetAddress.getByName("192.0.2.7")),
                Section.ANSWER);
        byte[] bytes = answer.toWire();
        upstream.send(new DatagramPacket(bytes, bytes.length, asked.getSocketAddress()));
    }

    private long count(Counter counter) {
        return node.stats().counters().getOrDefault(counter, 0L);
    }

    @Test
    void localAndStaticRemoteEndpointsResolve() throws Exception {
        backend.remote(RemoteSpec.named("db").address("10.0.0.3").vtep("127.0.13.2"));
        Message answer = ask("web");
        assertThat(addresses(answer)).containsExactly("10.0.0.2");
        assertThat(answer.getSection(Section.ANSWER).getFirst().getTTL()).isEqualTo(17);
        assertThat(addresses(ask("db.backend"))).containsExactly("10.0.0.3");
        assertThat(count(Counter.NAMES_ANSWERED)).isEqualTo(2);
        assertThat(count(Counter.NAMES_ASKED_UPSTREAM)).isZero();
        assertThat(node.stats().drops()).isEmpty();
    }

    @Test
    void externalNamesAreForwardedUpstream() throws Exception {
        Message query = send(web, "10.0.0.1", "outside.test");
        answerUpstream(takeUpstream());
        assertThat(addresses(receive(web, query))).containsExactly("192.0.2.7");
        assertThat(count(Counter.NAMES_ASKED_UPSTREAM)).isEqualTo(1);
        assertThat(count(Counter.NAMES_FAILED_UPSTREAM)).isZero();
        assertThat(node.stats().drops()).isEmpty();
    }

    private static List<Cidr> ranges(String text) {
        return Stream.of(text.split(" "))
                .filter(each -> !each.isEmpty())
                .map(Cidr::parse)
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # gateway | the network denies           | the endpoint allows    | forwarded
            false     | ''                           | 0.0.0.0/0              | false
            true      | 0.0.0.0/0 ::/0               | 0.0.0.0/0              | false
            true      | 0.0.0.0/0                    | 0.0.0.0/0 ::/0         | false
            true      | 0.0.0.0/1 128.0.0.0/1        | 0.0.0.0/0              | false
            true      | ''                           | ''                     | false
            true      | ''                           | 192.0.2.0/24           | false
            true      | 203.0.113.0/24               | 203.0.113.128/25       | false
            true      | 203.0.113.0/25               | 203.0.113.0/24         | true
            true      | 203.0.113.0/32 203.0.113.2/31 | 203.0.113.0/30        | true
            true      | ''                           | 0.0.0.0/0              | true
            """)
    void onlyAWorkloadWithAWayOutIsForwarded(boolean hasGateway, String denied, String allowed, boolean isForwarded)
            throws Exception {
        EndpointOptions options = hasGateway ? GATEWAY : EndpointOptions.DEFAULT;
        Endpoint box = backend.attach(
                EndpointSpec.named("box").address("10.0.0.9").inMemory(),
                options.egress(GatewayRules.DEFAULT.allow(ranges(allowed))).interceptAllDns());
        backend.setEgress(GatewayRules.DEFAULT.deny(ranges(denied)));

        for (String server : List.of("10.0.0.1", "192.0.2.53")) {
            Message query = send(box, server, "secret." + server + ".test");
            if (isForwarded) {
                answerUpstream(takeUpstream());
            }
            assertThat(receive(box, query).getRcode()).isEqualTo(isForwarded ? Rcode.NOERROR : Rcode.NXDOMAIN);
        }
        assertThat(count(Counter.NAMES_ASKED_UPSTREAM)).isEqualTo(isForwarded ? 2 : 0);
        assertThat(addresses(receive(box, send(box, "10.0.0.1", "web")))).containsExactly("10.0.0.2");
    }

    @Test
    void overlayNamesResolveWhileUpstreamQueriesArePending() throws Exception {
        Message slow = send(web, "10.0.0.1", "slow.test");
        DatagramPacket asked = takeUpstream();
        assertThat(addresses(ask("web"))).containsExactly("10.0.0.2");
        answerUpstream(asked);
        assertThat(addresses(receive(web, slow))).containsExactly("192.0.2.7");
    }

    @Test
    void tooManyQueriesAtOnceFailAtOnce() throws Exception {
        var waiting = new ArrayList<DatagramPacket>();
        for (int i = 0; i < SHARE; i++) {
            send(web, "10.0.0.1", "slow-" + i + ".test");
            waiting.add(takeUpstream());
        }
        assertThat(ask("one.more.test").getRcode()).isEqualTo(Rcode.SERVFAIL);
        assertThat(count(Counter.NAMES_FAILED_UPSTREAM)).isEqualTo(1);
        for (DatagramPacket asked : waiting) {
            answerUpstream(asked);
        }
        var into = ByteBuffer.allocate(1500);
        for (int i = 0; i < SHARE; i++) {
            assertThat(web.packets().read(into.clear(), TEN_SECONDS)).isPositive();
        }
    }

    @Test
    void anUnreachableUpstreamIsReported() throws Exception {
        upstream.close();
        node.close();
        startNode(Duration.ofMillis(200));
        assertThat(ask("outside.test").getRcode()).isEqualTo(Rcode.SERVFAIL);
        assertThat(count(Counter.NAMES_FAILED_UPSTREAM)).isEqualTo(1);
    }

    @Test
    void anInternalNetworkForwardsNoQueries() throws Exception {
        var closed = node.network(
                NetworkSpec.named("closed").vni(4097).subnet("10.1.0.0/24").internal());
        var inside =
                closed.attach(EndpointSpec.named("inside").address("10.1.0.2").inMemory());
        Message answer = receive(inside, send(inside, "10.1.0.1", "web"));
        assertThat(answer.getRcode()).as("another network's").isEqualTo(Rcode.NXDOMAIN);
        assertThat(addresses(receive(inside, send(inside, "10.1.0.1", "inside"))))
                .containsExactly("10.1.0.2");
        assertThat(count(Counter.NAMES_ASKED_UPSTREAM)).isZero();
    }

    @Test
    void anAnswerForAnEndpointThatHasLeftIsForgotten() throws Exception {
        var brief =
                backend.attach(EndpointSpec.named("brief").address("10.0.0.9").inMemory(), GATEWAY);
        send(brief, "10.0.0.1", "slow.test");
        DatagramPacket asked = takeUpstream();
        brief.close();
        answerUpstream(asked);
        Message query = send(web, "10.0.0.1", "outside.test");
        answerUpstream(takeUpstream());
        assertThat(addresses(receive(web, query))).containsExactly("192.0.2.7");
        assertThat(node.stats().errors()).isEmpty();
    }

    @Test
    void closesWithPendingUpstreamQueries() throws Exception {
        send(web, "10.0.0.1", "slow.test");
        takeUpstream();
        long before = System.nanoTime();
        node.close();
        assertThat(Duration.ofNanos(System.nanoTime() - before)).isLessThan(TEN_SECONDS);
        assertThat(node.stats().errors()).isEmpty();
    }

    @Test
    void aNodeDoesNotAskItself() throws Exception {
        node.close();
        upstream.close();
        upstream = new DatagramSocket(0, InetAddress.getByName("127.0.14.1"));
        server = (InetSocketAddress) upstream.getLocalSocketAddress();
        startNode(Duration.ofSeconds(20));
        Message query = send(web, "10.0.0.1", "outside.test");
        answerUpstream(takeUpstream());
        assertThat(addresses(receive(web, query))).containsExactly("192.0.2.7");

        node.network(NetworkSpec.named("there").vni(4097).subnet("127.0.14.0/24"));
        assertThat(ask("other.test").getRcode()).isEqualTo(Rcode.SERVFAIL);
    }

    @Test
    void repeatedQueriesAreAnsweredFromTheCache() throws Exception {
        Message first = send(web, "10.0.0.1", "outside.test");
        answerUpstream(takeUpstream());
        receive(web, first);
        var other =
                backend.attach(EndpointSpec.named("other").address("10.0.0.9").inMemory(), GATEWAY);
        Message again = receive(other, send(other, "10.0.0.1", "outside.test"));
        assertThat(addresses(again)).containsExactly("192.0.2.7");
        assertThat(count(Counter.NAMES_ASKED_UPSTREAM)).isEqualTo(1);
        assertThat(count(Counter.NAMES_FROM_CACHE)).isEqualTo(1);
    }

    @Test
    void nonDnsTrafficToTheGatewayIsDropped() throws Exception {
        web.packets()
                .write(ByteBuffer.wrap(Ipv4Packet.of("10.0.0.2", "10.0.0.1")
                        .carrying(Transport.udp(CLIENT_PORT, 54, new byte[20]))
                        .bytes()));
        ask("web");
        Await.await(() -> !node.stats().drops().isEmpty()); // drops are counted after the batch's responses are sent
        assertThat(node.stats().drops()).containsOnly(Map.entry(DropReason.GATEWAY, 1L));
    }

    @Test
    void aConnectionToAnotherPortOfTheGatewayIsRefusedAtOnce() throws Exception {
        int syn = 0x02;
        int rst = 0x04;
        web.packets()
                .write(ByteBuffer.wrap(Ipv4Packet.of("10.0.0.2", "10.0.0.1")
                        .carrying(Transport.tcp(CLIENT_PORT, 443, syn, new byte[0], new byte[0]))
                        .bytes()));
        var into = ByteBuffer.allocate(1500);
        assertThat(web.packets().read(into, TEN_SECONDS)).isEqualTo(40);
        assertThat(into.getShort(20)).as("from port").isEqualTo((short) 443);
        assertThat(into.get(33) & rst).isNotZero();
        Await.await(() -> node.stats().drops().getOrDefault(DropReason.GATEWAY, 0L) == 1);
    }

    @Test
    void anEndpointHasOneShareForAllItsAddresses() throws Exception {
        var several = backend.attach(
                EndpointSpec.named("several")
                        .address("10.0.0.11")
                        .address("fd00::11")
                        .inMemory(),
                GATEWAY);
        send(several, "10.0.0.1", "slow-1.test");
        for (int i = 2; i <= SHARE + 1; i++) {
            var udp =
                    Transport.udp(CLIENT_PORT, 53, query("slow-" + i + ".test").toWire());
            several.packets()
                    .write(ByteBuffer.wrap(
                            Ipv6Packet.of("fd00::11", "fd00::1").carrying(udp).bytes()));
        }
        var into = ByteBuffer.allocate(1500);
        assertThat(several.packets().read(into, TEN_SECONDS))
                .as("the third fails")
                .isPositive();
        Message query = send(web, "10.0.0.1", "outside.test");
        for (int i = 0; i <= SHARE; i++) {
            answerUpstream(takeUpstream());
        }
        assertThat(addresses(receive(web, query))).containsExactly("192.0.2.7");
    }

    @Test
    void aTraceShowsTheOutcomeOfAQuery() throws Exception {
        var lines = new LinkedBlockingQueue<String>();
        node.trace(2, lines::add);
        ask("web");
        Message query = send(web, "10.0.0.1", "outside.test");
        answerUpstream(takeUpstream());
        receive(web, query);
        assertThat(lines.poll(10, TimeUnit.SECONDS)).contains("gateway | sent ");
        assertThat(lines.poll(10, TimeUnit.SECONDS)).contains("gateway | for the node itself");
    }
}
