package io.dunlin.node.diagnosis.explain;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.lb.Backend;
import io.dunlin.lb.dns.internal.ServiceDirectory;
import io.dunlin.lb.internal.AvoidedPort;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.OpenPort;
import io.dunlin.node.PathStatus;
import io.dunlin.node.PeerEndpoint;
import io.dunlin.node.Problem;
import io.dunlin.node.nat.PathStatuses;
import io.dunlin.node.nat.PeerStatuses;
import io.dunlin.node.packet.policy.Guards;
import io.dunlin.node.packet.policy.ServiceRules;
import io.dunlin.node.state.identity.Identity;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** What this package needs from its node. Thread-safe. The methods that are not marked lock-free may block briefly. */
public interface NodeView {
    /** Returns the node's name. Lock-free. */
    String name();

    // Networks.

    /** Returns the networks that the node is attached to. Lock-free. */
    List<NetworkSpec> networks();

    /** Returns the current services and DNS zones. Lock-free. */
    ServiceDirectory directory();

    /** Returns the ports on which this node avoids backends of a service. */
    Map<Backend, List<AvoidedPort>> avoided(int vni, String service);

    /** Returns the endpoint that has an address, on any node. Lock-free. */
    Optional<Identity> identity(int vni, IpAddress address);

    /** Waits until an address belongs to an endpoint of the given node, or the time is up. */
    Optional<Identity> awaitIdentity(int vni, IpAddress address, String owner, Duration timeout)
            throws InterruptedException;

    /** Returns the policies of a network. Lock-free. */
    ServiceRules rules(int vni);

    /** Returns the rules that the data path enforces. Lock-free. */
    Guards guards();

    Optional<LocalEndpoint> endpoint(int vni, String name);

    /** Returns the endpoints of other nodes, including those of failed nodes. */
    List<PeerEndpoint> remoteEndpoints(int vni);

    /** Returns why a known endpoint or service has no address, if it has lost it to another. */
    Optional<String> addressLoss(int vni, String name);

    /** Returns whether another node runs a network in plaintext although it is encrypted here. */
    boolean runsPlaintext(String node, String network);

    /** Returns a problem that has cost this node its place in the cluster. */
    Optional<Problem> fatalProblem();

    List<OpenPort> ports(int vni);

    /** Returns a known network, attached or not, that has a service or an endpoint with the name. May ask a manager. */
    Optional<String> networkWith(String name);

    // Other nodes.

    PeerStatuses nodes();

    /** Returns the legal name of the node, which may be this one, that has the given name or underlay address. */
    Optional<String> nodeCalled(String nameOrAddress);

    /** Returns a node's underlay address, or empty if it cannot be dialed. */
    Optional<IpAddress> addressOf(String node);

    /**
     * Why this node is cut off from other members.
     *
     * @param cause a clause in which "it" is this node
     */
    record ClusterProblem(String cause, String fix) {}

    /** Returns why this node may not know the rest of its cluster. */
    Optional<ClusterProblem> clusterProblem();

    /** Sends a query on the topic {@code EXPLAIN}. */
    CompletableFuture<Bytes> ask(String node, Bytes query, Duration timeout);

    // Paths and keys.

    PathStatuses paths();

    default Optional<PathStatus> path(String node) {
        return paths().find(node);
    }

    default Optional<PathStatus> ping(String node, Duration timeout) throws InterruptedException {
        return paths().ping(node, timeout);
    }

    /** Returns the UDP port of this node's data path. */
    int dataPathPort();

    /** Returns whether key rotation has agreed on keys with a node. */
    boolean hasKeysWith(String node);

    /** Returns this node's counts of the encrypted traffic with another. */
    EspCounts espCounts(String node);

    // Kernel sockets.

    /** Runs code in the network namespace of a workload. */
    <T> T callInNamespace(EndpointSpec.Place place, Callable<T> code) throws IOException;

    /** Runs code in the node's own network namespace. */
    <T> T callOnHost(Callable<T> code) throws IOException;
}
