package io.dunlin.node.network.endpoints;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.common.threads.Flag;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.platform.Platform;
import io.dunlin.node.runtime.FacadeSlot;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.Rank;
import io.dunlin.node.state.services.EndpointHealth;
import io.dunlin.tcp.sockets.internal.PendingStreams;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.io.Traffic;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An endpoint on this node: its device, its sockets, its announcement, and the routes in its workload's namespace.
 * Thread-safe.
 */
public final class Attachment {
    private final NodeLock lock;
    private final Platform platform;
    private final NetworkState network;
    private final EndpointRequest request;
    private final PacketDevice device;
    private final PacketDevice routedDevice;
    private final EndpointGroups groups;
    private final Function<MemoryDevice, SocketStack> openSockets;
    private final EndpointHealth health;
    private final Optional<MonitoredDevice> monitored;
    private final FacadeSlot facade = new FacadeSlot();
    private final Flag detaching = new Flag();

    /** Held while the device is closed, so that a second caller waits for the first. */
    private final ReentrantLock closing = new ReentrantLock();

    @GuardedBy("closing")
    private boolean isDeviceClosed;

    private volatile boolean isKept;
    private volatile boolean areServicesConfirmed;
    private volatile @Nullable DeviceFault deviceFailure;

    /** Replaced under the node's lock if the egress rules change. */
    private volatile EndpointOptions options;

    /** Why the endpoint is cut off, or null while it has its addresses. Written under the node's lock. */
    private volatile @Nullable String loss;

    /** Replaced under the node's lock if the endpoint moves to other addresses. */
    private volatile EndpointSpec spec;

    @GuardedBy("lock")
    private EndpointRecord record;

    /**
     * The user-space socket stack. It is started on first use, or immediately if the endpoint was specified with
     * {@link EndpointSpec#sockets}. It is closed together with the device.
     */
    @GuardedBy("this")
    private @Nullable SocketStack sockets;

    /** Whether the application has requested the socket stack. */
    @GuardedBy("this")
    private boolean isSocketStackInUse;

    public Attachment(
            NodeLock lock,
            NodeEnvironment env,
            NetworkState network,
            EndpointRequest request,
            PacketDevice device,
            PacketDevice routedDevice,
            EndpointRecord record,
            EndpointGroups groups,
            Optional<MonitoredDevice> monitored,
            Function<MemoryDevice, SocketStack> openSockets,
            Consumer<Attachment> onHealthChanged) {
        this.lock = lock;
        this.platform = env.platform();
        this.network = network;
        this.request = request;
        this.spec = request.spec();
        this.options = request.options();
        this.device = device;
        this.routedDevice = routedDevice;
        this.groups = groups;
        this.openSockets = openSockets;
        this.record = record;
        this.health = new EndpointHealth(platform, spec, () -> onHealthChanged.accept(this));
        this.monitored = monitored;
        if (request.isForSockets() && device instanceof MemoryDevice memory) {
            this.sockets = openSockets.apply(memory);
        }
    }

    public EndpointGroups groups() {
        return groups;
    }

    /** Returns the specification, including the allocated addresses. */
    public EndpointSpec spec() {
        return spec;
    }

    /** Returns what the endpoint was attached with, including its first addresses. */
    public EndpointRequest request() {
        return request;
    }

    /** Replaces the addresses in the specification, the record and the multicast membership. */
    public void setAddresses(List<IpAddress> addresses) {
        synchronized (lock) {
            spec = request.withAddresses(addresses).spec();
            record = record.withAddresses(addresses);
            Optional.ofNullable(groups.member()).ifPresent(member -> member.setAddresses(addresses));
        }
    }

    public String name() {
        return spec.name();
    }

    public String interfaceName() throws IOException {
        return platform.interfaceName(device);
    }

    /**
     * Makes replies to external clients leave through this endpoint's device, if the workload's default route may lead
     * elsewhere. An endpoint that is attached as a backend has these routes from the start.
     */
    public void routeReplies(BiPredicate<Vni, IpAddress> hasOtherNetworks) {
        boolean mayLeaveElsewhere = network.spec().isInternal()
                || hasOtherNetworks.test(network.vni(), spec.addresses().getFirst());
        if (mayLeaveElsewhere && !hasReplyRoutes()) {
            monitored.ifPresent(MonitoredDevice::routeReplies);
        }
    }

    /** Returns whether policy routing rules lead this endpoint's replies through its device. */
    public boolean hasReplyRoutes() {
        return monitored.filter(MonitoredDevice::routesReplies).isPresent();
    }

    /** Waits for the given time. Returns false as soon as the endpoint is being detached. */
    public boolean staysAttachedFor(Duration time) throws InterruptedException {
        return !detaching.await(time.toNanos());
    }

    /** Ends the background work in the workload's namespace. */
    public void stopBackgroundWork() {
        detaching.set();
        monitored.ifPresent(MonitoredDevice::stop);
    }

    /** Leaves the device to the next node, if it outlives this one. Call this only when the node is being closed. */
    public void keep() {
        if (outlivesNode()) {
            platform.keep(device);
            isKept = options().isPersistent();
        }
    }

    /** Returns whether the workload's namespace is to stay as it is, with its routing rules and its resolv.conf. */
    public boolean isKept() {
        return isKept;
    }

    /**
     * Closes the device of a detached endpoint, and reverts the changes to the workload's namespace that do not
     * disappear with it. Blocks, but does not need the node's lock. Idempotent.
     */
    public void closeDevice() {
        closing.lock();
        try {
            if (!isDeviceClosed) {
                isDeviceClosed = true;
                monitored.ifPresent(MonitoredDevice::close);
                device.close();
                // A persistent device may have the rules of an earlier run.
                if (!isKept && (hasReplyRoutes() || options().isPersistent())) {
                    platform.removeReplyRoutes(spec);
                }
            }
        } finally {
            closing.unlock();
        }
    }

    public EndpointOptions options() {
        return options;
    }

    /** Replaces the options with ones that differ only in their egress rules. */
    public void setOptions(EndpointOptions changed) {
        options = changed;
    }

    /** Returns whether the endpoint may still get services, and must therefore accept nothing. */
    public boolean awaitsServices() {
        return options().awaitsServices() && !areServicesConfirmed;
    }

    public void confirmServices() {
        areServicesConfirmed = true;
    }

    public boolean outlivesNode() {
        return request.outlivesNode();
    }

    public synchronized MemoryDevice packets() {
        MemoryDevice memory = memoryDevice();
        if (sockets != null && !isSocketStackInUse) {
            memory.takeBack();
            sockets.close();
            sockets = null;
        }
        return memory;
    }

    private MemoryDevice memoryDevice() {
        if (device instanceof MemoryDevice memory) {
            return memory;
        }
        throw new IllegalStateException("endpoint \"" + spec.name() + "\" uses the TUN device " + device.name()
                + ": in-process I/O requires an inMemory() or sockets() endpoint");
    }

    public synchronized SocketStack socketHost() {
        if (sockets == null) {
            sockets = openSockets.apply(memoryDevice());
        }
        isSocketStackInUse = true;
        return sockets;
    }

    public synchronized Optional<SocketStack> startedSockets() {
        return Optional.ofNullable(sockets);
    }

    /** Lists the closed streams that the workload's kernel still queues. Returns empty if it has no working kernel device. Blocks. */
    public Optional<QueuedStreams> queuedStreams() {
        return monitored
                .filter(_ -> deviceFailure == null && !isCutOff())
                .map(each -> new QueuedStreams(each, spec.addresses()::contains));
    }

    /** Returns the complete streams that need the endpoint's link: those of its kernel, or of the relay that uses its sockets. */
    public PendingStreams pendingStreams() {
        return startedSockets()
                .map(SocketStack::relayedStreams)
                .or(this::queuedStreams)
                .orElse(PendingStreams.NONE);
    }

    public Traffic traffic() {
        Traffic sum = Traffic.NONE;
        for (int i = 0; i < device.queues(); i++) {
            sum = sum.plus(device.queue(i).traffic());
        }
        return sum;
    }

    /** Returns the endpoint record that this node announces through gossip. */
    public EndpointRecord record() {
        synchronized (lock) {
            return record;
        }
    }

    public void setRecord(EndpointRecord changed) {
        synchronized (lock) {
            record = changed;
        }
    }

    /** Returns the backend state, which is guarded by the node's lock. */
    public EndpointHealth health() {
        return health;
    }

    /** Returns who has the endpoint's address instead, while the endpoint is cut off. */
    public Optional<String> loss() {
        return Optional.ofNullable(loss);
    }

    public void setLoss(@Nullable String reason) {
        loss = reason;
    }

    public boolean isCutOff() {
        return loss != null;
    }

    /**
     * Returns whether the endpoint is cut off until it is attached again. That is so unless it can move, or must have a
     * static address.
     */
    public boolean hasLostForGood() {
        if (!isCutOff()) {
            return false;
        }
        Rank rank = record().rank();
        return request.isDynamic() ? !record().isMovable() : rank != null && rank.tier() == Rank.Tier.ALLOCATED;
    }

    /** Returns the lasting fault of the endpoint's device, if it has one. */
    public Optional<DeviceFault> deviceFault() {
        return Optional.ofNullable(deviceFailure).or(() -> monitored.flatMap(MonitoredDevice::fault));
    }

    /** Implements {@link io.dunlin.node.Endpoint#checkDevice}. */
    public Optional<String> checkDevice() {
        return Optional.ofNullable(deviceFailure)
                .map(DeviceFault::text)
                .or(() -> monitored.flatMap(MonitoredDevice::unrestorable));
    }

    /** Records that the device has failed for good, usually because it was deleted with its namespace. */
    public void setDeviceFailure(String reason, long nowNanos) {
        deviceFailure = new DeviceFault(
                "has failed (" + reason + "): detach the endpoint, and attach it again if its workload still runs",
                nowNanos);
        monitored.ifPresent(MonitoredDevice::stop);
    }

    public PacketDevice device() {
        return device;
    }

    /** Returns what the workers and the routes use: the device behind its rate limits, if it has any. */
    public PacketDevice routedDevice() {
        return routedDevice;
    }

    public FacadeSlot facade() {
        return facade;
    }
}
