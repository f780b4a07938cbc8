package io.dunlin.node.network.endpoints;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.tcp.sockets.internal.PendingStreams;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.io.linux.internal.DeviceConfiguration;
import io.dunlin.vxlan.io.linux.internal.DeviceConfiguration.Fault;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An endpoint's kernel device, as the {@link DeviceMonitor} sees it. A fault counts once two checks in a row have found it,
 * because network scripts and container engines take a device down briefly. So does a loss that recurs as soon as it is
 * restored. Thread-safe.
 */
public final class MonitoredDevice implements DeviceMonitor.Target {
    private static final PrintableLog LOG = PrintableLog.of(MonitoredDevice.class);

    private final NodeEnvironment env;
    private final String endpoint;
    private final PacketDevice device;
    private final DeviceMonitor monitor;

    /** Held during the system calls. The node's lock is never taken under it. */
    private final ReentrantLock checking = new ReentrantLock();

    @GuardedBy("checking")
    private final DeviceConfiguration configuration;

    /** Only the first restoration is logged, so that a workload cannot fill the log. */
    @GuardedBy("checking")
    private boolean hasLogged;

    @GuardedBy("checking")
    private boolean isClosed;

    // Confined to the monitor's thread.
    private Fault.@Nullable Kind lastKind;
    private boolean isDown;
    private @Nullable Long orphanedAt;

    private volatile @Nullable DeviceFault confirmed;
    private volatile boolean routesReplies;
    private volatile Consumer<Boolean> onDownChanged = _ -> {};

    /** Configures what the device does not have from its creation. This blocks, so do not hold the node's lock. */
    public MonitoredDevice(
            NodeEnvironment env,
            DeviceMonitor monitor,
            String endpoint,
            PacketDevice device,
            DeviceConfiguration configuration) {
        this.env = env;
        this.monitor = monitor;
        this.endpoint = endpoint;
        this.device = device;
        this.configuration = configuration;
        var _ = reconcile();
    }

    /** Starts the periodic checks. The monitor's thread tells the callback whether the device stays down. */
    public void start(Consumer<Boolean> onDownChanged) {
        this.onDownChanged = onDownChanged;
        monitor.add(this);
    }

    /** Ends the periodic checks, without waiting for one. */
    void stop() {
        monitor.remove(this);
    }

    /** Restores the device's configuration now, and returns what is still wrong. */
    Optional<String> unrestorable() {
        return reconcile().filter(fault -> fault.kind() != Fault.Kind.RESTORED).map(Fault::text);
    }

    private Optional<Fault> reconcile() {
        checking.lock();
        try {
            if (isClosed) {
                return Optional.empty();
            }
            boolean wantedReplyRoutes = configuration.routesReplies();
            Optional<Fault> fault = configuration.reconcile();
            routesReplies = configuration.routesReplies();
            if (wantedReplyRoutes && !routesReplies) {
                LOG.warn(
                        "endpoint {}: cannot preserve client addresses, so clients of published ports appear to connect from their ingress node's address: its device {}",
                        endpoint,
                        fault.map(Fault::text).orElse(""));
            } else if (fault.isPresent() && fault.get().kind() == Fault.Kind.RESTORED && !hasLogged) {
                hasLogged = true;
                LOG.info(
                        "endpoint {}: its device {}, and has been restored",
                        endpoint,
                        fault.get().text());
            }
            return fault;
        } finally {
            checking.unlock();
        }
    }

    /** Adds the rules that lead replies through the device, and maintains them from now on. */
    void routeReplies() {
        checking.lock();
        try {
            configuration.routeReplies();
            var _ = reconcile();
        } finally {
            checking.unlock();
        }
    }

    boolean routesReplies() {
        return routesReplies;
    }

    @Override
    public boolean check() {
        Optional<Fault> found = reconcile();
        Fault.Kind kind = found.map(Fault::kind).orElse(null);
        DeviceFault before = confirmed;
        boolean hasChanged = kind != lastKind;
        lastKind = kind;
        if (found.isEmpty() || hasChanged && kind == Fault.Kind.RESTORED) {
            confirmed = null;
        } else if (before != null || !hasChanged) {
            String text = kind == Fault.Kind.RESTORED
                    ? found.get().text() + " again, as soon as it was restored: stop the program that removes it"
                    : found.get().text();
            confirmed = new DeviceFault(text, before == null ? env.nanoClock().getAsLong() : before.sinceNanos());
        }
        if (isDown != (confirmed != null && kind == Fault.Kind.DOWN)) {
            onDownChanged.accept(!isDown);
            isDown = !isDown;
        }
        return found.isPresent() && hasChanged;
    }

    Optional<DeviceFault> fault() {
        return Optional.ofNullable(confirmed);
    }

    /** Runs a few system calls in the device's namespace. Returns empty if they fail, or the device or the namespace is gone. */
    <T> Optional<T> callInNamespace(Callable<T> code) {
        checking.lock();
        try {
            return isClosed ? Optional.empty() : Optional.of(configuration.callInNamespace(code));
        } catch (IOException e) {
            if (!ConnectionProbes.hasWorkloadEnded(e)) {
                env.errors().record("cannot inspect the namespace of endpoint " + endpoint, e);
            }
            return Optional.empty();
        } finally {
            checking.unlock();
        }
    }

    /** Returns whether the kernel of a workload that has ended needs the device a little longer. */
    private boolean isDelivering() {
        long now = env.nanoClock().getAsLong();
        orphanedAt = orphanedAt == null ? now : orphanedAt;
        return now - orphanedAt < PendingStreams.TIMEOUT.toNanos()
                && new QueuedStreams(this, _ -> true).remaining() > 0;
    }

    @Override
    public boolean isOrphaned() {
        try {
            return env.platform().isOrphaned(device) && !isDelivering();
        } catch (IOException e) {
            env.errors().record("cannot tell whether the namespace of endpoint " + endpoint + " exists", e);
            return false;
        }
    }

    @Override
    public void deleteIfOrphaned() {
        try {
            env.platform().deleteIfOrphaned(device);
        } catch (IOException e) {
            // The workload may have deleted the device first. Otherwise, the next round tries again.
            LOG.debug("endpoint {}: cannot delete its orphaned device: {}", endpoint, e.getMessage());
        }
    }

    /** Waits for a check in progress, and prevents further ones. Call this before the device is closed. */
    public void close() {
        stop();
        checking.lock();
        try {
            isClosed = true;
        } finally {
            checking.unlock();
        }
    }
}
