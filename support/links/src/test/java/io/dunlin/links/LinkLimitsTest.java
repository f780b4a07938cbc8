package io.dunlin.links;

import static io.dunlin.gossip.transport.TestAddresses.literal;
import static io.dunlin.links.LinkedMember.TIMEOUT;
import static io.dunlin.links.LinkedMember.await;
import static io.dunlin.links.LinkedMember.failureOf;
import static io.dunlin.links.LinkedMember.key;
import static io.dunlin.links.LinkedMember.next;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.links.LinkException.Reason;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class LinkLimitsTest {
    private static final byte[] LINK_PREAMBLE = {(byte) 0xD1, 'L', 'N', 'K', 1, 1};
    private static final byte[] MANAGER_PREAMBLE = {(byte) 0xD1, 'L', 'N', 'K', 1, 2};
    private static final Duration NEVER = Duration.ofHours(1);
    private static final int MIB = 1 << 20;

    @RegisterExtension
    final Resources resources = new Resources();

    private LinkedMember home(int unproven, Duration handshakeTimeout, int links, Duration idle) throws IOException {
        var limits = new LinkLimits(unproven, handshakeTimeout, links, 16 * MIB, 2 * MIB, idle);
        return resources.add(new LinkedMember(new Links.Identity("home", "", KeyRing.of(key(1))), null, limits));
    }

    @Test
    void silentClientsDisplaceNeitherLinksNorMembersAtOtherAddresses() throws Exception {
        LinkedMember home = home(4, NEVER, 10, NEVER);
        LinkedMember a = resources.add(new LinkedMember("a"));
        Link established = a.dial(home.plainPort).get();
        next(home.opened);
        for (int i = 0; i < 20; i++) {
            resources.add(new Socket(LinkedMember.loopback(), home.tlsPort.port(), literal("127.0.0.2"), 0));
        }
        await(() -> home.count(LinkCounter.REFUSED_TOO_MANY) == 16);

        a.dial(home.plainPort).get();

        assertThat(home.count(LinkCounter.REFUSED_TOO_MANY)).isEqualTo(17);
        assertThat(home.refusedLinks).hasValue(0);
        assertThat(established.isOpen()).isTrue();
    }

    @Test
    void aSilentClientAtTheSameAddressIsEvictedOnceItIsOverdue() throws Exception {
        LinkedMember home = home(1, NEVER, 10, NEVER);
        Socket silent = resources.connect(home.plainPort);
        silent.getOutputStream().write(LINK_PREAMBLE);
        assertThat(silent.getInputStream().readNBytes(37)).hasSize(37);
        home.skip(Duration.ofSeconds(2));

        resources.add(new LinkedMember("a")).dial(home.plainPort).get();

        assertThat(silent.getInputStream().read()).isEqualTo(-1);
    }

    @Test
    void sendingSlowlyDoesNotExtendTheHandshake() throws Exception {
        LinkedMember home = home(4, Duration.ofSeconds(10), 10, NEVER);
        resources.add(new LinkedMember("a")).dial(home.plainPort).get(); // Its keepalive timer wakes the event loop.
        Socket slow = resources.connect(home.plainPort);
        slow.getOutputStream().write(LINK_PREAMBLE);
        assertThat(slow.getInputStream().readNBytes(37)).hasSize(37);
        slow.getOutputStream().write(0);
        home.skip(Duration.ofSeconds(10));

        await(() -> home.count(LinkCounter.REFUSED_LATE) == 1);
    }

    @Test
    void aFullMemberSaysThatItIsBusyUntilALinkCloses() throws Exception {
        LinkedMember home = home(4, NEVER, 1, NEVER);
        LinkedMember a = resources.add(new LinkedMember("a"));
        Link first = a.dial(home.plainPort).get();
        next(home.opened);

        assertThat(failureOf(a.dial(home.plainPort)).reason()).isEqualTo(Reason.BUSY);
        assertThat(home.refusedLinks).hasValue(1);
        var identity = new Links.Identity("stranger", "", KeyRing.of(key(2)));
        var _ = failureOf(resources
                .add(new LinkedMember(identity, null, LinkedMember.LIMITS))
                .dial(home.plainPort));
        assertThat(home.refusedLinks).as("after a stranger's attempt").hasValue(1);
        first.close();
        next(home.closed);
        a.dial(home.plainPort).get();
    }

    @Test
    void aMemberWithoutRoomForHandshakesIsNotMistakenForAnOldOne() throws Exception {
        LinkedMember home = home(0, NEVER, 1, NEVER);
        LinkedMember a = resources.add(new LinkedMember("a"));
        assertThat(failureOf(a.dial(home.plainPort)).reason()).isEqualTo(Reason.BUSY);
    }

    @Test
    void peersThatNeverReadHoldBoundedMemoryAndDoNotStopOthers() throws Exception {
        LinkedMember home = home(4, NEVER, 10, NEVER);
        Link healthy = resources.add(new LinkedMember("a")).dial(home.plainPort).get();
        Link toHealthy = next(home.opened);
        byte[] message = new byte[7 * MIB];

        var deaf = new ArrayList<Link>();
        for (int i = 0; i < 3; i++) {
            resources.deafPeer(home.plainPort);
            deaf.add(next(home.opened));
        }

        assertThat(deaf.get(0).send(message)).isTrue();
        assertThat(deaf.get(0).send(message)).as("over the share of one link").isFalse();
        assertThat(deaf.get(1).send(message)).isTrue();
        assertThat(deaf.get(2).send(message)).as("over the total").isFalse();
        assertThat(home.count(LinkCounter.MESSAGES_DROPPED)).isEqualTo(2);
        assertThat(toHealthy.send(new byte[60_000])).isTrue();
        healthy.send(new byte[3 * MIB]);
        healthy.send(new byte[5]);
        assertThat(next(home.messages)).as("after a message that had no room").hasSize(5);

        MemorySegment packet = MemorySegment.ofArray(new byte[60_000]);
        int accepted = 0;
        while (accepted < 1000 && deaf.get(2).offerPacket(packet, 0, 60_000)) {
            accepted++;
        }
        assertThat(accepted).isLessThan(1000);

        deaf.forEach(Link::close);
        await(() -> toHealthy.send(message));
    }

    @Test
    void theAddressesOfAnIpv6PrefixAreOneClient() {
        List<Client> clients = Stream.of("2001:db8::1", "2001:db8::2:2", "2001:db8:0:1::1", "192.0.2.1", "192.0.2.2")
                .map(address -> Client.of(literal(address)))
                .toList();
        assertThat(clients.get(0)).isEqualTo(clients.get(1));
        assertThat(clients.subList(1, 5)).doesNotHaveDuplicates();
    }

    @Test
    void oneClientCannotTakeAllConnectionsToManagers() throws Exception {
        // A client is answered before its handshake stops counting, so all ten may count at once.
        LinkedMember home = home(10, NEVER, 8, NEVER);
        HostPort manager = resources.server(_ -> {});
        home.links.server().serveManagers(() -> List.of(manager.address()));
        var statuses = new ArrayList<Integer>();
        for (int i = 0; i < 10; i++) {
            InetAddress source = literal(i < 7 ? "127.0.0.2" : "127.0.0.3");
            Socket client = resources.add(new Socket(LinkedMember.loopback(), home.plainPort.port(), source, 0));
            client.getOutputStream().write(MANAGER_PREAMBLE);
            statuses.add((int) client.getInputStream().readNBytes(5)[4]);
        }
        assertThat(statuses).as("0 is OK, and 2 is BUSY").containsExactly(0, 0, 0, 0, 0, 0, 2, 0, 0, 2);
    }

    @Test
    void aConnectionToAManagerCannotAskForAnother() throws Exception {
        LinkedMember home = home(4, NEVER, 10, NEVER);
        // Like a manager's port, the plain port serves preambles.
        home.links.server().serveManagers(() -> List.of(home.plainPort.address()));
        Socket client = resources.connect(home.plainPort);
        client.getOutputStream().write(MANAGER_PREAMBLE);
        assertThat(client.getInputStream().readNBytes(5)).endsWith(0);

        client.getOutputStream().write(MANAGER_PREAMBLE);
        assertThat(client.getInputStream().read()).isEqualTo(-1);
        assertThat(home.count(LinkCounter.SPLICED)).isOne();
    }

    @Test
    void connectionsToManagersAreLimitedInNumberAndIdleTime() throws Exception {
        LinkedMember home = home(4, NEVER, 1, Duration.ofMinutes(2));
        HostPort manager = resources.server(_ -> {});
        home.links.server().serveManagers(() -> List.of(manager.address()));
        LinkedMember a = resources.add(new LinkedMember("a"));
        a.dial(home.plainPort).get(); // Links have their own budget, and its keepalive timer wakes the event loop.
        LinkDialer dialer = a.links.dialer();
        Socket first = resources.add(dialer.dialManager(List.of(home.plainPort), TIMEOUT));

        assertThatThrownBy(() -> dialer.dialManager(List.of(home.plainPort), TIMEOUT))
                .hasMessageContaining("too many connections");
        await(() -> home.count(LinkCounter.SPLICED) == 1);
        home.skip(Duration.ofMinutes(2));
        assertThat(first.getInputStream().read()).isEqualTo(-1);
        resources.add(dialer.dialManager(List.of(home.plainPort), TIMEOUT));
    }
}
