package io.dunlin.node.diagnosis.explain;

import io.dunlin.lb.Backend;
import io.dunlin.lb.dns.Zone;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.network.sockets.FailureCauses;
import io.dunlin.node.packet.policy.ServiceRules;
import io.dunlin.node.state.identity.Identity;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Names the cause of a socket's failure from what this node knows, without asking any other. */
public record LocalCauses(NodeView node, NetworkSpec network) implements FailureCauses {
    private int vni() {
        return Objects.requireNonNull(network.vni()).value();
    }

    /** Returns why a TCP connection between two addresses was refused. */
    @Override
    public Optional<String> ofRefusal(IpAddress from, IpAddress to, int number) {
        var port = new Port(IpProtocol.TCP, number);
        ServiceState service = ServiceState.at(node, vni(), to).orElse(null);
        if (service == null) {
            return denial(from, to, port);
        }
        Port target = service.targetOf(port).orElse(null);
        if (target == null) {
            return Optional.of(service.whyNotOffered(port));
        }
        List<Backend> serving = service.serving(target);
        return serving.isEmpty()
                ? Optional.of(service.whyUnserved(target))
                : serving.stream()
                        .flatMap(each -> denial(from, each.addresses().getFirst(), target).stream())
                        .findFirst();
    }

    private Optional<String> denial(IpAddress from, IpAddress to, Port port) {
        ServiceRules rules = node.rules(vni());
        return node.identity(vni(), from)
                .flatMap(client -> node.identity(vni(), to)
                        .filter(backend -> rules.denies(client, from, backend, port.protocol(), port.number()))
                        .map(backend -> BackendStages.denial(rules, client, backend, port)));
    }

    /** Returns why a TCP connection to an address got no response, if that holds for every node it may have gone to. */
    @Override
    public Optional<String> ofTimeout(IpAddress to) {
        Stream<String> nodes = ServiceState.at(node, vni(), to)
                .map(service -> service.service().backends().stream()
                        .filter(service::mayServe)
                        .map(Backend::node))
                .orElseGet(() -> node.identity(vni(), to).stream().map(Identity::node));
        List<String> peers = nodes.distinct().toList();
        return peers.stream().allMatch(peer -> outage(peer).isPresent())
                ? peers.stream().findFirst().flatMap(this::outage)
                : Optional.empty();
    }

    private Optional<String> outage(String peer) {
        return peer.isEmpty() || peer.equals(node.name())
                ? Optional.empty()
                : node.paths().outage(peer);
    }

    @Override
    public Optional<String> ofMissingName(String host) {
        return ServiceState.behind(node, network, host)
                .flatMap(ServiceState::whyUnhealthy)
                .or(() -> isDefined(network, host)
                        ? Optional.empty()
                        : node.networks().stream()
                                .filter(other -> isDefined(other, host))
                                .map(other -> host + " is in another network, " + other.name())
                                .findFirst());
    }

    private boolean isDefined(NetworkSpec other, String host) {
        Zone zone = node.directory().zone(Objects.requireNonNull(other.vni()).value());
        return zone != null && zone.addressesOf(host).isPresent();
    }
}
