package io.dunlin.node.names;

import static io.dunlin.node.background.NodeLog.LOG;

import io.dunlin.lb.dns.NamespaceResolvConf;
import io.dunlin.lb.dns.ServiceDirectory;
import io.dunlin.lb.dns.upstream.Forwarder;
import io.dunlin.lb.dns.upstream.SocketExchange;
import io.dunlin.lb.dns.upstream.UpstreamConfig;
import io.dunlin.lb.dns.upstream.Upstreams;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NamesConfig;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.background.Agent;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What a node has once for the names of all its networks: whom it asks upstream, and the files by which workloads find their gateway. What the
 * workers have is {@link GatewayNames}. Under the node's lock, but for the answers of others, which come on threads of their own.
 */
public final class NodeNames implements AutoCloseable {
    private static final Path HOST_FILE = Path.of("/etc/resolv.conf");

    private final Supplier<ServiceDirectory> directory;
    private final RandomGenerator random;
    private final Forwarder forwarder;
    /** What the host tries behind a short name, as it is when it is asked. */
    private final Supplier<List<String>> search;

    private final @Nullable NamespaceFiles files;
    private final WorkloadNetworks workloads = new WorkloadNetworks();
    private final AnsweredAnywhere anywhere = new AnsweredAnywhere();

    /** Those of all networks of this node, which is not to ask itself; upstream threads look at them. */
    private final Map<Vni, List<IpAddress>> gateways = new ConcurrentHashMap<>();

    /**
     * @param directory what names there are, as they are when it is asked
     * @param random that several threads may use, and nobody can foretell
     * @param nanoClock monotonic
     */
    public NodeNames(
            NodeConfig node,
            Supplier<ServiceDirectory> directory,
            RandomGenerator random,
            LongSupplier nanoClock,
            ErrorLog errors) {
        this.directory = directory;
        this.random = random;
        NamesConfig config = node.names();
        UpstreamConfig given = config.upstream();
        Supplier<UpstreamConfig> upstream;
        if (given == null) {
            var host = new HostResolvConf(HOST_FILE, node.name());
            upstream = host::upstream;
            search = host::search;
        } else {
            upstream = () -> given;
            search = List::of;
            LOG.info("node {}: names that its networks do not know are asked of {}", node.name(), given.servers());
        }
        this.forwarder = new Forwarder(
                upstream.get(),
                new Upstreams(upstream, this::isOwnGateway, new SocketExchange(random, nanoClock), random, nanoClock),
                search);
        Path root = config.namespaceFiles();
        this.files = root == null
                ? null
                : new NamespaceFiles(
                        new NamespaceResolvConf(root, node.name()),
                        errors,
                        Agent.thread("dunlin-resolv-conf-" + node.name()));
        if (files != null) {
            files.setAsideAbandoned();
        }
    }

    private boolean isOwnGateway(IpAddress address) {
        return gateways.values().stream().anyMatch(ofNetwork -> ofNetwork.contains(address));
    }

    /**
     * What a worker answers by.
     *
     * @param counters the worker's
     * @param later as of {@link GatewayNames}
     */
    public GatewayNames forWorker(Counters counters, Consumer<GatewayNames.Late> later) {
        return new GatewayNames(directory, workloads, anywhere, forwarder, random, counters, later);
    }

    /** The node takes part in a network, and answers at these addresses. */
    public void opened(Vni network, List<IpAddress> gatewaysOfNetwork) {
        gateways.put(network, List.copyOf(gatewaysOfNetwork));
    }

    public void closed(Vni network) {
        gateways.remove(network);
    }

    /**
     * An endpoint is there: the resolv.conf of its namespace names the gateways.
     *
     * @param isAnsweredAnywhere whether the node answers its questions to other servers, too
     * @param reachable the gateways that the endpoint reaches
     */
    public void attached(
            Vni vni,
            NetworkSpec network,
            EndpointSpec endpoint,
            boolean isAnsweredAnywhere,
            List<IpAddress> reachable) {
        workloads.attached(vni, endpoint);
        if (isAnsweredAnywhere) {
            anywhere.add(vni, endpoint.addresses());
        }
        if (files != null) {
            files.attached(vni, endpoint, reachable, network.isInternal() ? List.of() : search.get());
        }
    }

    public void detached(Vni vni, EndpointSpec endpoint) {
        workloads.detached(vni, endpoint);
        anywhere.remove(vni, endpoint.addresses());
        if (files != null) {
            files.detached(vni, endpoint);
        }
    }

    /** Gives up what is asked upstream; workers hear of that, if they still run. */
    @Override
    public void close() {
        forwarder.close();
        if (files != null) {
            files.close();
        }
    }
}
