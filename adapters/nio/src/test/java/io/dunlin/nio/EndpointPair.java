package io.dunlin.nio;

import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetAddress;

/** A node with two dual-stack socket endpoints on one network. */
public final class EndpointPair implements AutoCloseable {
    public static final InetAddress FIRST = IpAddress.parse("10.0.0.2").toInetAddress();
    public static final InetAddress SECOND = IpAddress.parse("10.0.0.3").toInetAddress();

    private static final Cidr IPV4 = Cidr.parse("10.0.0.0/24");
    private static final Cidr IPV6 = Cidr.parse("fd00::/64");

    /** Gives every address outside the network's subnets to the host, and lets wildcard listeners use both. */
    public static final HostAccess HOST_ACCESS = HostAccess.except(
                    address -> IPV4.contains(IpAddress.of(address)) || IPV6.contains(IpAddress.of(address)))
            .withWildcardOnHost(true);

    private final OverlayNode node;
    private final OverlayNetwork network;
    private final Endpoint first;
    private final Endpoint second;

    /** Starts the node on a loopback address that no other test class uses. */
    public EndpointPair(String dataPath) throws IOException {
        this(dataPath, NetworkOptions.DEFAULT);
    }

    public EndpointPair(String dataPath, NetworkOptions options) throws IOException {
        node = OverlayNode.start(NodeConfig.named("host1").dataPath(dataPath).underlayMtu(1500));
        network =
                node.network(NetworkSpec.named("backend").subnet("10.0.0.0/24").subnet("fd00::/64"), options);
        first = network.attach(EndpointSpec.named("first")
                .address("10.0.0.2")
                .address("fd00::2")
                .sockets());
        second = network.attach(EndpointSpec.named("second")
                .address("10.0.0.3")
                .address("fd00::3")
                .sockets());
    }

    public OverlayNetwork network() {
        return network;
    }

    public Endpoint first() {
        return first;
    }

    public Endpoint second() {
        return second;
    }

    @Override
    public void close() throws IOException {
        node.close();
    }
}
