package io.dunlin.daemon.handlers.paths;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.daemon.api.reply.NetcheckReply.Finding;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.PathStatus;
import io.dunlin.node.PeerPath;
import io.dunlin.node.PeerStatus;
import io.dunlin.node.Reachability;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiagnosisTest {
    private static List<String> words(@Nullable String text) {
        return text == null ? List.of() : List.of(text.split(" ", -1));
    }

    private static List<Reachability.Link> links(List<String> peers) {
        return peers.stream()
                .map(peer -> new Reachability.Link(peer, InetSocketAddress.createUnresolved(peer, 7946), "tcp"))
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            REACHABLE     | NONE                 |     |     | 0 | ''
            REACHABLE     | NONE                 |     | old | 0 | .*upgrade old
            UNKNOWN       | UNKNOWN              |     |     | 0 | .*let another node join
            OUTBOUND_ONLY | ENDPOINT_INDEPENDENT | a b |     | 0 | ''
            OUTBOUND_ONLY | ENDPOINT_INDEPENDENT | a   |     | 0 | .*only home node, a,.*second member.*
            OUTBOUND_ONLY | ENDPOINT_DEPENDENT   | a b |     | 0 | .*usually relayed.*forward 4789/udp to this host.*
            OUTBOUND_ONLY | NO_UDP               | a b |     | 0 | UDP is blocked.*allow outbound UDP.*
            OUTBOUND_ONLY | UNKNOWN              |     |     | 1 | .*no link.*--tls-listen 443.*
            OUTBOUND_ONLY | NONE                 | a   | old | 1 | some members.*upgrade old.*only home node.*
            UNREACHABLE   | UNKNOWN              |     |     | 1 | other nodes .*: why: allow inbound 4789/udp in the firewall.*
            UNREACHABLE   | UNKNOWN              |     | a b c d e f g | 2 | .*upgrade a, b, c, d, e and 2 more
            """)
    void onlyWhatPreventsTrafficIsAFault(
            Reachability.State state,
            Reachability.Nat nat,
            @Nullable String homes,
            @Nullable String old,
            int faults,
            String pattern) {
        List<Reachability.Port> ports = List.of(
                new Reachability.Port("gossip", "tcp", 7946, true),
                new Reachability.Port("data path", "udp", 4789, state == Reachability.State.REACHABLE));
        List<Finding> findings = Diagnosis.of(
                new Reachability(
                        state, "why", null, ports, nat, List.of(), words(homes), links(words(homes)), words(old)),
                true,
                List.of(),
                List.of(),
                List.of());

        assertThat(findings).filteredOn(Finding::fault).hasSize(faults);
        assertThat(findings.stream()
                        .map(each -> each.what() + ": " + each.remedy())
                        .collect(Collectors.joining("; ")))
                .matches(pattern);
    }

    private static Reachability outboundOnly(boolean isOpen, List<String> homes) {
        return new Reachability(
                Reachability.State.OUTBOUND_ONLY,
                "",
                null,
                List.of(new Reachability.Port("gossip", "tcp", 7946, isOpen)),
                Reachability.Nat.NONE,
                List.of(),
                homes,
                links(homes),
                List.of());
    }

    @Test
    void aNodeThatHasLostItsLinksHasAFaultAndAnOutdatedResult() {
        assertThat(Diagnosis.of(outboundOnly(false, List.of()), false, List.of(), List.of(), List.of()))
                .extracting(each -> each.fault() + ": " + each.what())
                .satisfiesExactly(
                        first -> assertThat(first).startsWith("true: this node has no link"),
                        second -> assertThat(second).startsWith("false: no member has run the check"));
    }

    @Test
    void aNodeThatHasJoinedNoneOfItsSeedsHasAFault() {
        List<HostPort> seeds = List.of(HostPort.parse("192.0.2.1", 7946));
        assertThat(Diagnosis.of(Reachability.UNKNOWN, false, seeds, List.of(), List.of()))
                .extracting(each -> each.fault() + ": " + each.what())
                .containsExactly("true: this node has not joined any member at 192.0.2.1:7946");
    }

    @Test
    void anOutboundOnlyNodeWhosePortsHaveBeenOpenedIsToldToRestart() {
        assertThat(Diagnosis.of(outboundOnly(true, words("a b")), true, List.of(), List.of(), List.of()))
                .extracting(Finding::remedy)
                .containsExactly("restart it, so that it joins as a reachable node");
    }

    private static PeerStatus peer(String name, PeerStatus.State state, PeerPath.State packets) {
        return new PeerStatus(name, state, new PeerPath(IpAddress.parse("192.0.2.1"), packets, null), 0);
    }

    private static PathStatus path(String peer, PathStatus.Kind kind) {
        return new PathStatus(peer, kind, null, null, null);
    }

    @Test
    void aLivePeerWithoutAWorkingPathIsAFault() {
        List<Finding> findings = Diagnosis.of(
                Reachability.UNKNOWN,
                false,
                List.of(),
                List.of(
                        peer("blocked", PeerStatus.State.ALIVE, PeerPath.State.BLOCKED),
                        peer("dead", PeerStatus.State.FAILED, PeerPath.State.BLOCKED),
                        peer("lost", PeerStatus.State.ALIVE, PeerPath.State.UNKNOWN),
                        peer("relayed", PeerStatus.State.ALIVE, PeerPath.State.BLOCKED)),
                List.of(
                        path("blocked", PathStatus.Kind.DIRECT),
                        path("dead", PathStatus.Kind.NONE),
                        path("lost", PathStatus.Kind.NONE),
                        path("relayed", PathStatus.Kind.RELAYED)));

        assertThat(findings)
                .filteredOn(Finding::fault)
                .extracting(Finding::what)
                .containsExactly("no path carries traffic to blocked, lost");
    }
}
