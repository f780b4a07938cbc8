package io.dunlin.node.edge.dns;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.lb.dns.internal.ServiceDirectory;
import io.dunlin.lb.dns.upstream.Forwarder;
import io.dunlin.lb.dns.upstream.UpstreamConfig;
import io.dunlin.lb.dns.upstream.internal.SocketExchange;
import io.dunlin.lb.dns.upstream.internal.Upstreams;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.GatewayRules;
import io.dunlin.node.NamesConfig;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.background.Limit;
import io.dunlin.node.background.Limits;
import io.dunlin.node.edge.gateway.EgressReach;
import io.dunlin.node.platform.Platform;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The DNS state that all networks of a node share: the upstream forwarder, and the resolv.conf files that point
 * workloads to their gateway. Each worker has its own {@link GatewayDns}. Guarded by the node's lock, except for
 * upstream responses, which arrive on their own threads.
 */
public final class NodeDns implements AutoCloseable {
    private static final PrintableLog LOG = PrintableLog.of(NodeDns.class);
    private static final Path HOST_FILE = Path.of("/etc/resolv.conf");

    private final Supplier<ServiceDirectory> directory;
    private final RandomGenerator random;
    private final Forwarder forwarder;
    private final Limit inFlight;
    private final Supplier<List<String>> search;

    private final @Nullable NamespaceFiles files;
    private final WorkloadNetworks workloads = new WorkloadNetworks();
    private final DnsInterception interception;
    private final GatewayRules rules;
    private final ExecutorService routeReader;
    private final WorkloadExits exits;

    /**
     * The gateway addresses of all networks. These addresses must never be used as upstream DNS servers. The threads
     * that forward upstream queries also read this map.
     */
    private final Map<Vni, List<IpAddress>> gateways = new ConcurrentHashMap<>();

    /**
     * Creates the node's shared DNS state.
     *
     * @param owner identifies the node in the files of persistent endpoints
     * @param directory supplies the current service directory, which holds the DNS records
     * @param random a thread-safe, unpredictable random source
     * @param nanoClock a monotonic clock
     */
    public NodeDns(
            NodeConfig node,
            GatewayRules rules,
            String owner,
            Supplier<ServiceDirectory> directory,
            RandomGenerator random,
            LongSupplier nanoClock,
            ErrorLog errors,
            Limits limits) {
        this.interception = new DnsInterception(rules);
        this.rules = rules;
        this.routeReader = errors.supervisor().timer("dunlin-dns-routes-" + node.name());
        this.exits = new WorkloadExits(routeReader, nanoClock);
        this.directory = directory;
        this.random = random;
        NamesConfig config = node.names();
        UpstreamConfig configured = config.upstream();
        Supplier<UpstreamConfig> upstream;
        if (configured == null) {
            var host = new HostResolvConf(HOST_FILE, node.name());
            upstream = host::upstream;
            search = host::search;
        } else {
            upstream = () -> configured;
            search = List::of;
            LOG.debug("node {}: forwarding external DNS queries to {}", node.name(), configured.servers());
        }
        UpstreamConfig initial = upstream.get();
        this.inFlight = limits.of(
                "forwarded DNS queries",
                "at most " + initial.maxInFlight() + " are in flight, of which each network has a share, and "
                        + initial.maxPerAsker()
                        + " for one endpoint, so further ones get SERVFAIL: check that the upstream servers respond"
                        + " quickly, or send fewer queries");
        this.forwarder = new Forwarder(
                initial,
                new Upstreams(upstream, this::isOwnGateway, new SocketExchange(random, nanoClock), random, nanoClock),
                search);
        Path root = config.namespaceFiles();
        this.files = root == null
                ? null
                : new NamespaceFiles(
                        new NamespaceResolvConf(root, node.name()),
                        owner,
                        errors,
                        errors.supervisor().timer("dunlin-resolv-conf-" + node.name()));
        if (files != null) {
            files.setAsideAbandoned();
        }
    }

    private boolean isOwnGateway(IpAddress address) {
        return gateways.values().stream().anyMatch(ofNetwork -> ofNetwork.contains(address));
    }

    /**
     * Creates the DNS server of one worker.
     *
     * @param counters the worker's counters
     * @param deferred receives asynchronous responses; see {@link GatewayDns}
     */
    public GatewayDns forWorker(Counters counters, Consumer<GatewayDns.DeferredResponse> deferred) {
        return new GatewayDns(
                directory, workloads, interception, exits, forwarder, inFlight, random, counters, deferred);
    }

    /** Registers a network and the gateway addresses at which the node serves DNS. */
    public void opened(Vni network, List<IpAddress> gatewaysOfNetwork) {
        gateways.put(network, List.copyOf(gatewaysOfNetwork));
    }

    public void closed(Vni network) {
        gateways.remove(network);
    }

    /**
     * Registers an attached endpoint, and points the resolv.conf of its namespace to the gateways.
     *
     * @param reachable the gateways that the endpoint can reach
     */
    public void attached(Vni vni, NetworkSpec network, EndpointSpec endpoint, List<IpAddress> reachable) {
        workloads.attached(vni, endpoint);
        if (files != null) {
            files.attached(vni, endpoint, reachable, network.isInternal() ? List.of() : search.get());
        }
    }

    /**
     * Sets what an attached endpoint may reach, which decides whether its workload's queries are intercepted and forwarded.
     *
     * @param isHost whether the workload is a program that has the host's network too
     * @param egress the rules that narrow the node's
     */
    public void setEgress(
            Vni vni,
            NetworkSpec network,
            EndpointSpec endpoint,
            EndpointOptions options,
            boolean isHost,
            List<GatewayRules> egress,
            Platform platform) {
        interception.add(network.name(), vni, endpoint, options.interceptsAllDns(), egress);
        exits.put(
                vni,
                endpoint,
                new WorkloadExits.Access(
                        isHost || (options.hasGateway() && allowsEgress(egress, endpoint.addresses())),
                        options.looseDevice().isPresent(),
                        () -> platform.routes(endpoint.place())));
    }

    /** Returns whether the node's rules and further ones let any of these addresses reach anything. Thread-safe. */
    public boolean allowsEgress(List<GatewayRules> egress, List<IpAddress> sources) {
        return EgressReach.allowsAny(rules, egress, sources);
    }

    /** Makes the resolv.conf of an endpoint's namespace outlive the node. Call this before {@link #attached}. */
    public void persist(EndpointSpec endpoint) {
        if (files != null) {
            files.persist(endpoint);
        }
    }

    /** Removes the resolv.conf files that earlier runs have left for persistent endpoints that are not attached. */
    public void removeLeftovers() throws IOException {
        if (files != null) {
            files.removeLeftovers();
        }
    }

    /** Hides the names of an attached endpoint's network from its workload, until the endpoint is detached. */
    public void isolate(Vni vni, EndpointSpec endpoint) {
        workloads.isolate(vni, endpoint);
    }

    public WorkloadNetworks workloads() {
        return workloads;
    }

    /** Returns whether the workload with the given address is attached to further networks. Thread-safe. */
    public boolean hasOtherNetworks(Vni vni, IpAddress address) {
        return !workloads.otherNetworks(vni, address).isEmpty();
    }

    /** Records whether an endpoint, which need not be attached, sends external queries to name servers of its own. */
    public void setOwnServers(NetworkSpec network, String endpoint, boolean hasOwnServers) {
        interception.setOwnServers(network.name(), endpoint, hasOwnServers);
    }

    public void detached(Vni vni, NetworkSpec network, EndpointSpec endpoint) {
        workloads.detached(vni, endpoint);
        exits.remove(vni, endpoint);
        interception.remove(network.name(), endpoint);
        if (files != null) {
            files.detached(vni, endpoint);
        }
    }

    /** Cancels the pending upstream DNS queries. Workers that are still running are notified of the cancellation. */
    @Override
    public void close() {
        routeReader.shutdownNow();
        forwarder.close();
        if (files != null) {
            files.close();
        }
    }
}
