package io.dunlin.node.packet.workers;

import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.packet.capture.Captures;
import io.dunlin.node.packet.shaping.ShapedDevice;
import io.dunlin.node.platform.DeviceSettings;
import io.dunlin.node.platform.NamespaceInfo;
import io.dunlin.node.platform.Platform;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Opens the devices of a node's endpoints and registers them with the workers.
 *
 * @param owner the {@link io.dunlin.node.platform.NodeOwner} of persistent devices
 */
public record Devices(Platform platform, List<DataPath> dataPaths, boolean offloads, Captures captures, String owner) {
    /**
     * An endpoint's device.
     *
     * @param routed what the workers and the routes use: the device behind its rate limits, if it has any
     */
    public record Opened(PacketDevice device, PacketDevice routed) {}

    /** Returns whether an identifier from {@link NamespaceInfo} is that of the node's own network namespace. */
    public boolean isOwnNamespace(String namespace) throws IOException {
        return dataPaths
                .getFirst()
                .callInNamespace(() -> platform.namespaceId(new EndpointSpec.Place.OwnNamespace()))
                .equals(namespace);
    }

    /**
     * Creates an endpoint's device and registers it with the workers.
     *
     * @param network the network's specification, which must include its VNI
     * @param onFailure runs on a worker's thread if the device fails for good, once for each queue, and must
     *     report that
     */
    public Opened open(
            NetworkSpec network,
            EndpointSpec endpoint,
            EndpointOptions options,
            boolean outlivesNode,
            int mtu,
            Consumer<IOException> onFailure)
            throws IOException {
        PacketDevice device = create(network, endpoint, options, outlivesNode, mtu);
        try {
            PacketDevice routed = ShapedDevice.of(
                    device,
                    options.sendRate(),
                    options.receiveRate(),
                    pathsOf(device).stream().map(DataPath::shaper).toList());
            serve(routed, endpoint.name(), Objects.requireNonNull(network.vni()).value(), failure -> {
                onFailure.accept(failure);
                return false;
            });
            return new Opened(device, routed);
        } catch (IOException | RuntimeException e) {
            keepIfAdopted(device);
            device.close();
            throw e;
        }
    }

    /** Returns whether {@link #open} would take over the device that an earlier node has left for an endpoint. */
    public boolean canResume(NetworkSpec network, EndpointSpec endpoint) throws IOException {
        return platform.canResume(network, endpoint, dataPaths.size());
    }

    /** Makes the new device of a workload that outlives its node stay in place, unless it is in the node's namespace. */
    public void persist(NetworkSpec network, EndpointSpec endpoint, EndpointOptions options, PacketDevice device)
            throws IOException {
        if (device instanceof MemoryDevice || options.isPersistent()) {
            return;
        }
        if (options.looseDevice().isPresent() || !isOwnNamespace(platform.namespaceId(endpoint.place()))) {
            platform.persist(device, network, endpoint);
        }
    }

    /** Keeps a failed attach from deleting a device that its workload is still using. */
    public void keepIfAdopted(PacketDevice device) {
        if (platform.isResumed(device)) {
            platform.keep(device);
        }
    }

    /** Returns the addresses of the persistent device that an earlier run has left for an endpoint, or an empty list. */
    public List<IpAddress> leftoverAddresses(EndpointSpec endpoint) throws IOException {
        return platform.leftoverAddresses(endpoint, owner);
    }

    /** Deletes the persistent devices of earlier runs that no endpoint has adopted, and returns their number. */
    public int deleteLeftovers() throws IOException {
        return platform.deleteLeftoverDevices(owner);
    }

    private PacketDevice create(
            NetworkSpec network, EndpointSpec endpoint, EndpointOptions options, boolean outlivesNode, int mtu)
            throws IOException {
        if (endpoint.place() instanceof EndpointSpec.Place.InMemory) {
            return new MemoryDevice(endpoint.name(), mtu);
        }
        var settings = new DeviceSettings(mtu, dataPaths.size(), offloads, options.isTap());
        if (options.isPersistent()) {
            return platform.openPersistentDevice(network, endpoint, settings, owner);
        }
        Optional<String> looseDevice = options.looseDevice();
        if (looseDevice.isPresent()) {
            return platform.openLooseDevice(network, endpoint, looseDevice.get(), settings);
        }
        return outlivesNode
                ? platform.openResumableDevice(network, endpoint, settings)
                : platform.openDevice(network, endpoint, settings);
    }

    /**
     * Registers each queue of the device with the worker that has the same index. A device with a single queue is
     * registered with one of the workers.
     */
    public void serve(PacketDevice device, String endpoint, int vni) throws IOException {
        serve(device, endpoint, vni, _ -> true);
    }

    private void serve(PacketDevice device, String endpoint, int vni, Predicate<IOException> onFailure)
            throws IOException {
        var registered = new ArrayList<DataPath>();
        try {
            captures.attached(device, endpoint, vni);
            for (DataPath path : pathsOf(device)) {
                path.register(device, endpoint, vni, onFailure);
                registered.add(path);
            }
        } catch (IOException | RuntimeException e) {
            for (DataPath path : registered) {
                path.unregister(device);
            }
            captures.detached(device);
            throw e;
        }
    }

    /** Delivers an IP packet to the endpoint with the given device, if it still has the destination address. */
    public void inject(PacketDevice device, int vni, byte[] packet) {
        pathsOf(device).getFirst().inject(vni, packet);
    }

    /** Unregisters and closes a device whose routes have been removed. */
    public void release(PacketDevice device) throws IOException {
        try {
            unregister(device);
        } finally {
            device.close();
        }
    }

    /** Takes a device whose routes have been removed from the workers. The caller must close it. */
    public void unregister(PacketDevice device) throws IOException {
        for (DataPath path : dataPaths) {
            path.unregister(device); // This also waits for any packet batch that is still using the old routes.
        }
        captures.detached(device);
    }

    /**
     * Returns the workers that read from a device. A single-queue device, such as an in-memory device, is assigned to
     * one worker by hashing the device's name.
     */
    private List<DataPath> pathsOf(PacketDevice device) {
        if (device.queues() > 1) {
            return dataPaths;
        }
        return List.of(pathOf(device.name(), dataPaths));
    }

    /** Returns the worker that reads from the single-queue device with the given name. */
    static DataPath pathOf(String device, List<DataPath> dataPaths) {
        return dataPaths.get(Math.floorMod(device.hashCode(), dataPaths.size()));
    }
}
