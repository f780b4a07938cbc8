package io.dunlin.node;

import io.dunlin.node.diagnosis.NodeExplainAdapter;
import io.dunlin.node.network.AttachedNetwork;
import io.dunlin.node.network.endpoints.Attachment;
import io.dunlin.node.network.endpoints.DeviceFault;
import io.dunlin.node.state.records.Metadata;
import io.dunlin.tcp.sockets.OverlayDatagramSocket;
import io.dunlin.tcp.sockets.SocketHost;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.io.Traffic;
import java.io.IOException;
import java.net.BindException;
import java.util.Map;
import java.util.Optional;
import javax.net.ServerSocketFactory;
import javax.net.SocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * An endpoint on this node: the attachment of one workload to a network. {@link #close} detaches it and removes its
 * device and routes. Thread-safe.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know that a member can be hidden.
public final class Endpoint implements AutoCloseable {
    private final NodeExplainAdapter explainer;
    private final AttachedNetwork network;
    private final Attachment attachment;
    private final MulticastGroups groups;

    private Endpoint(NodeExplainAdapter explainer, AttachedNetwork network, Attachment attachment) {
        this.explainer = explainer;
        this.network = network;
        this.attachment = attachment;
        this.groups = new MulticastGroups(attachment.groups());
    }

    static Endpoint of(NodeExplainAdapter explainer, AttachedNetwork network, Attachment attachment) {
        return attachment.facade().get(Endpoint.class, () -> new Endpoint(explainer, network, attachment));
    }

    Attachment attachment() {
        return attachment;
    }

    /** Returns the multicast groups that the endpoint is a member of. */
    public MulticastGroups groups() {
        return groups;
    }

    /** Returns the specification, including the current addresses. */
    public EndpointSpec spec() {
        return attachment.spec();
    }

    /**
     * Returns the current name of the interface in the workload's network namespace. If the device is
     * {@linkplain EndpointOptions#looseDevice(String) configured by another program}, that program chooses the name.
     *
     * @throws IOException if the interface does not exist
     */
    public String interfaceName() throws IOException {
        return attachment.interfaceName();
    }

    /**
     * Restores the addresses, routes and rules of the endpoint's device now, as the node does periodically.
     *
     * @return what is still wrong, as text that completes "its device …"
     * @hidden
     * @since 0.8.0
     */
    public Optional<String> checkDevice() {
        return attachment.checkDevice();
    }

    /**
     * Returns the fault that the periodic checks keep finding, as text that completes "its device …".
     *
     * @hidden
     * @since 0.8.0
     */
    public Optional<String> deviceFault() {
        return attachment.deviceFault().map(DeviceFault::text);
    }

    /**
     * Returns the packet device of an {@linkplain EndpointSpec#inMemory in-memory} endpoint. The application uses this
     * device to read and write IP packets.
     *
     * @throws IllegalStateException if the endpoint has a TUN device
     */
    public MemoryDevice packets() {
        return attachment.packets();
    }

    /**
     * Returns a factory for TCP client sockets on this endpoint. The endpoint must have been attached with
     * {@link EndpointSpec#sockets}. The sockets can resolve the network's DNS names. After this call, the socket stack
     * owns the endpoint's {@linkplain #packets packet device}.
     *
     * @throws IllegalStateException if the endpoint has a TUN device
     */
    public SocketFactory socketFactory() {
        return socketHost().socketFactory();
    }

    /**
     * Returns a factory for TCP server sockets that listen on this endpoint.
     *
     * @throws IllegalStateException if the endpoint has a TUN device
     */
    public ServerSocketFactory serverSocketFactory() {
        return socketHost().serverSocketFactory();
    }

    /**
     * Opens a UDP socket on this endpoint.
     *
     * @param port the local port, or 0 for an ephemeral port
     * @throws BindException if the port is already bound
     * @throws IllegalStateException if the endpoint has a TUN device
     */
    public OverlayDatagramSocket datagramSocket(int port) throws BindException {
        return socketHost().datagramSocket(port);
    }

    /**
     * Returns the user-space TCP/UDP stack that backs this endpoint's sockets. Use it to integrate with socket APIs
     * other than {@code java.net}.
     *
     * @throws IllegalStateException if the endpoint has a TUN device
     */
    public SocketHost socketHost() {
        return attachment.socketHost();
    }

    /**
     * Makes this endpoint the network's ingress endpoint on this node. An ingress endpoint may send packets with the
     * source addresses of external clients, and receives the replies that are addressed to those clients. Calling this
     * method on another endpoint of the network replaces the ingress endpoint.
     */
    public void actAsIngress() {
        network.endpoints().routing().setIngress(attachment);
    }

    /**
     * Returns why this endpoint has lost its address, or empty if it has it. If two holders have one address, as after a
     * partition, the loser is cut off: it sends and receives nothing, and {@link ClusterListener#endpointRefused} is called.
     * Close it and attach it again for another address, as {@link NetworkUpkeep} does. An endpoint with a static address
     * resumes by itself when the winner has gone. One with sockets on a {@linkplain NodeOptions#selfAssigning self-assigning}
     * node moves to a free address, so it is refused only while its subnet is full. In a swarm, the managers decide.
     */
    public Optional<String> refusal() {
        return network.reservations().refusal(attachment);
    }

    /**
     * Returns the {@link #refusal} unless it ends by itself, so that attaching the endpoint again would not help.
     *
     * @hidden
     * @since 0.8.0
     */
    public Optional<String> lastingRefusal() {
        return network.reservations().lastingRefusal(attachment);
    }

    /**
     * Asks a swarm's managers for the endpoint's addresses again, because they have released them. If an endpoint with
     * sockets gets other addresses, its listeners follow, and its connections are reset. Does nothing outside a swarm.
     *
     * @throws IOException if no manager responds
     * @throws IllegalStateException if the managers refuse
     */
    public void renewAddresses() throws IOException {
        network.endpoints().routing().renew(attachment);
    }

    /**
     * Finds out whether this endpoint's workload can reach a target, and if not, why. It connects to the target's
     * backends and closes the connections at once, or sends them a one-byte datagram. It also probes the paths, and asks
     * the backends' nodes about their rules and listeners. Blocks for up to five seconds.
     *
     * @param target {@code NAME:PORT[/udp]}, with the name or address of a service or an endpoint. For a published
     *     port, use {@link OverlayNode#explain}
     * @throws IllegalArgumentException if the target has another form
     * @throws IllegalStateException if the endpoint is closed
     */
    public Explanation explain(String target) throws InterruptedException {
        return explainer.explain(network, attachment, target);
    }

    /**
     * Replaces what the workload says about itself, such as the shards that it owns. Other nodes read it from a
     * {@link ServiceMember}. It has the syntax and the limits of {@linkplain EndpointOptions#label labels}, but no access rule
     * matches it. The change applies to this node at once. Others get at most ten changes a second, and always the last one.
     *
     * @throws IllegalArgumentException if an entry is invalid, or exceeds a limit
     * @throws RefusedException if the endpoint is closed
     * @since 0.9.0
     */
    public void setMetadata(Map<String, String> metadata) {
        network.backends().setMetadata(attachment, Metadata.of(metadata));
    }

    /** Returns the traffic counters of the endpoint's workload. After {@link #close}, they are final. */
    public Traffic traffic() {
        return attachment.traffic();
    }

    /**
     * Replaces the endpoint's own {@linkplain EndpointOptions#egress(GatewayRules) egress rules}, or removes them. The flows that
     * the new rules deny end. Does nothing if the endpoint has been detached.
     *
     * @hidden
     * @since 0.9.0
     */
    public void setEgress(@Nullable GatewayRules rules) {
        network.endpoints().rules().setOptions(attachment, attachment.options().withEgress(rules));
    }

    /**
     * Detaches the endpoint but reserves its addresses for the next endpoint with the same name, as
     * {@link OverlayNetwork#reserve} does. Addresses that it has lost for good are not reserved.
     */
    public void suspend() throws IOException {
        try {
            close();
        } finally {
            if (!attachment.hasLostForGood()) {
                network.reservations().reserve(spec());
            }
        }
    }

    /**
     * Detaches the endpoint. If it has sockets, they are drained first: this method waits for closed connections to deliver
     * their pending data, and then resets the remaining connections. It waits while a peer makes progress, and gives up on
     * one that has read nothing for 150 seconds, unless a {@linkplain NodeOptions#drainTimeout(Duration) drain timeout} is
     * set. If the workload's kernel still queues data of closed sockets, it waits for that, by default for up to 20 seconds.
     * Idempotent.
     *
     * @throws IOException if data is discarded although its peer may be alive. The endpoint is detached anyway
     */
    @Override
    public void close() throws IOException {
        network.endpoints().removal().close(attachment);
    }
}
