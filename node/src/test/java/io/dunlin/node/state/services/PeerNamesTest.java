package io.dunlin.node.state.services;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.RowChange.Added;
import io.dunlin.lb.dns.DnsResponder;
import io.dunlin.lb.dns.Zone;
import io.dunlin.lb.dns.ZoneSpec;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.background.PendingRebuild;
import io.dunlin.node.background.RejectionLog;
import io.dunlin.node.state.peers.Claim;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.Vni;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which of the names that peers announce the DNS server answers itself, and which it forwards. */
class PeerNamesTest {
    private static final Vni VNI = new Vni(7);
    private static final String EXTERNAL = "Billing.example.com";
    private static final IpAddress PEER = IpAddress.parse("10.0.0.11");

    private final ErrorLog errors = new ErrorLog("me");
    private final PendingRebuild rebuild = new PendingRebuild("routes and names", errors, () -> 0);
    private final KnownServices services =
            new KnownServices("me", () -> 0, new RejectionLog("me"), errors, rebuild, () -> {}, _ -> {});

    @BeforeEach
    void open() {
        services.opened(VNI, ZoneSpec.named("net"), new GossipedPeers.Addresses() {
            @Override
            public boolean admits(IpAddress address) {
                return true;
            }

            @Override
            public boolean isTaken(IpAddress address) {
                return false;
            }
        });
    }

    private static EndpointRecord endpoint(IpAddress address) {
        return new EndpointRecord(VNI, 0, List.of(address), null);
    }

    private static Claim peer(String name) {
        return new Claim(false, 1, "peer", RowKey.of(VNI, name), endpoint(PEER));
    }

    private static ServiceRecord service(String name) {
        return new ServiceRecord(VNI, ServiceSpec.named(name).vip("10.0.0.5"), "peer", 1);
    }

    private void peerDefines(ServiceRecord record) {
        services.apply(new Added(new Row(ServiceRecord.TABLE, record.key(), record.encode(), "peer", 1, 1)));
    }

    private Zone zone() {
        services.publishAndNotify();
        return Objects.requireNonNull(services.directory().getPlain().zone(VNI.value()));
    }

    private boolean isForwarded(String name) {
        var query =
                ByteBuffer.allocate(512).putInt(0x0001_0100).putInt(0x0001_0000).putInt(0);
        for (String label : name.split("\\.", -1)) {
            query.put((byte) label.length()).put(label.getBytes(StandardCharsets.US_ASCII));
        }
        query.put((byte) 0).putInt(0x0001_0001);
        return new DnsResponder().answerDatagram(Memory.of(query.array()), 0, query.position(), 512, zone())
                == DnsResponder.ASK_UPSTREAM;
    }

    @ParameterizedTest
    @ValueSource(strings = {EXTERNAL, "tasks.org", "shop.online", "a.1.google", "db.k8s", "localhost", "192.0.2.7"})
    void aPeersEndpointResolvesOnlyQualifiedIfItsNameMayBeExternal(String name) {
        services.entered(peer(name));

        assertThat(isForwarded(name)).isTrue();
        assertThat(zone().addressesOf(name + ".net")).contains(List.of(PEER));
        assertThat(zone().nameOf(PEER)).contains(name + ".net");

        services.left(peer(name));

        assertThat(isForwarded(name + ".net")).isTrue();
        assertThat(zone().nameOf(PEER)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"web", "7", "web.1", "my.app.12", "host.example.com-4711"})
    void shortAndNumberedNamesResolveUnqualified(String name) {
        services.entered(peer(name));

        assertThat(zone().addressesOf(name)).contains(List.of(PEER));
    }

    @Test
    void aPeerDoesNotHideTheParentDomainsOfItsName() {
        services.entered(peer(EXTERNAL));

        assertThat(List.of("example.com", "com")).allMatch(this::isForwarded);
    }

    @Test
    void aPeersServiceResolvesUnqualifiedOnlyWhileThisNodeDefinesItToo() {
        ServiceRecord record = service(EXTERNAL);
        List<String> names = List.of(EXTERNAL, "tasks." + EXTERNAL);
        peerDefines(record);
        assertThat(names).allMatch(this::isForwarded).noneMatch(name -> isForwarded(name + ".net"));

        services.announce(record.key(), record);
        assertThat(names).noneMatch(this::isForwarded);

        services.announce(record.key(), null);
        assertThat(names).allMatch(this::isForwarded);
    }

    @Test
    void aLocalEndpointOrStaticRemoteMakesItsNameTheOverlays() {
        EndpointRecord local = endpoint(IpAddress.parse("10.0.0.12"));
        services.entered(peer(EXTERNAL));
        assertThat(isForwarded(EXTERNAL)).isTrue();

        services.attached("", EXTERNAL, local);
        assertThat(isForwarded(EXTERNAL)).isFalse();

        services.detached("", EXTERNAL, local);
        assertThat(isForwarded(EXTERNAL)).isTrue();
    }

    @Test
    void anAliasResolvesEvenIfAPeerTakesItsName() {
        peerDefines(service("web"));
        services.entered(peer(EXTERNAL));
        assertThat(isForwarded(EXTERNAL)).isTrue();

        services.setAliases(VNI, "web", List.of(EXTERNAL));
        assertThat(zone().addressesOf(EXTERNAL)).contains(List.of(IpAddress.parse("10.0.0.5")));

        services.setAliases(VNI, "web", List.of());
        assertThat(isForwarded(EXTERNAL)).isTrue();
    }

    @Test
    void aChangeOfTheEndpointOrOfTheZoneDoesNotExposeTheName() {
        services.entered(peer(EXTERNAL));
        assertThat(isForwarded(EXTERNAL)).isTrue();

        services.entered(new Claim(false, 1, "other", RowKey.of(VNI, EXTERNAL), endpoint(IpAddress.parse("10.0.0.9"))));
        assertThat(isForwarded(EXTERNAL)).isTrue();

        open();
        assertThat(isForwarded(EXTERNAL)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"web", "My.App", "web.1", "a-service-whose-name-is-so-long-that-its-tasks-must-shorten-it"})
    void theTasksOfAServiceResolveOnceTheManagersHaveSentIt(String name) {
        List<String> tasks = List.of(".12.qwerty", ".k3x9ab").stream()
                .map(suffix -> name.substring(0, Math.min(name.length(), 63 - suffix.length())) + suffix)
                .toList();
        ServiceRecord record = service(name);
        for (String task : tasks) {
            IpAddress own = IpAddress.parse("10.0.0." + (20 + tasks.indexOf(task)));
            services.entered(new Claim(false, 1, "peer", RowKey.of(VNI, task), endpoint(own)));
        }
        peerDefines(record);
        assertThat(tasks).allMatch(this::isForwarded);

        services.announce(record.key(), record);
        assertThat(tasks).noneMatch(this::isForwarded);
    }
}
