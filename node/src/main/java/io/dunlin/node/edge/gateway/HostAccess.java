package io.dunlin.node.edge.gateway;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.lb.dns.internal.NameAnswer;
import io.dunlin.node.GatewayRules;
import io.dunlin.node.edge.host.HostSockets;
import io.dunlin.node.platform.GuestBridges;
import io.dunlin.node.platform.Platform;
import io.dunlin.vxlan.io.linux.internal.HostLink;
import io.dunlin.vxlan.io.linux.internal.OutputProbe;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides how a workload reaches its own host, and that host's guests. An ordinary socket would arrive on loopback, which firewalls
 * trust, and would skip the FORWARD chain, which isolates {@link GuestBridges}. Confined to the {@link HostSockets} thread.
 *
 * <p>A new flow to a guest is refused, unless the rules name its subnet. For each new flow to one of the host's addresses:
 *
 * <ol>
 *   <li>A published port is reached directly.
 *   <li>A container or task is connected through the {@link HostLink}, so that the INPUT chain decides. The OUTPUT chain does
 *       not see that traffic, so it is asked first: by {@link OutputProbe}, or by a half-open connection of {@link TcpRelay}.
 *   <li>Other workloads, and all if there can be no link, reach only DNS and the ports that the rules open.
 * </ol>
 */
final class HostAccess implements AutoCloseable {
    private static final PrintableLog LOG = PrintableLog.of(HostAccess.class);

    private static final long MAX_AGE = Duration.ofSeconds(1).toNanos();
    private static final int MAX_ADDRESSES = 1024;

    enum Way {
        DIRECT,
        HOST_LINK,
        REFUSED
    }

    private final Platform platform;
    private final GatewayRules rules;
    private final NodeGateway.Published published;
    private final LongSupplier nanoClock;

    // What is known about the kernel's state, which is forgotten after MAX_AGE. The link's state is kept for each IP
    // version.
    private final Map<IpAddress, Boolean> isLocal = new HashMap<>();
    private final Map<IpAddress, Optional<GuestBridges.Subnet>> guests = new HashMap<>();
    private GuestBridges bridges;
    private final Set<Integer> configured = new HashSet<>();
    private final Map<Integer, IOException> failures = new HashMap<>();
    private long forgottenNanos;

    /** The link, or null until a container needs it. */
    private @Nullable HostLink link;

    HostAccess(Platform platform, GatewayRules rules, NodeGateway.Published published, LongSupplier nanoClock) {
        this.platform = platform;
        this.rules = rules;
        this.published = published;
        this.nanoClock = nanoClock;
        this.bridges = platform.guestBridges();
        this.forgottenNanos = nanoClock.getAsLong();
    }

    /** Returns whether an address is the host's own. */
    private boolean isHost(IpAddress address) throws IOException {
        long now = nanoClock.getAsLong();
        if (now - forgottenNanos >= MAX_AGE || isLocal.size() >= MAX_ADDRESSES) {
            forgottenNanos = now;
            isLocal.clear();
            guests.clear();
            bridges = platform.guestBridges();
            configured.clear();
            failures.clear();
        }
        Boolean known = isLocal.get(address);
        if (known == null) {
            known = platform.isLocalAddress(address);
            isLocal.put(address, known);
        }
        return known;
    }

    /** Returns the way for a new flow that the {@link EgressPolicy} allows. */
    Way wayFor(GatewayClient client, int protocol, Flow flow) throws IOException {
        int port = flow.targetPort();
        if (!isHost(flow.target())) {
            return isClosedGuest(client, flow) ? Way.REFUSED : Way.DIRECT;
        }
        if (published.isListening(protocol, flow.target(), port)) {
            return Way.DIRECT;
        }
        String cause = "";
        if (client.reachesHost()) {
            try {
                return passesOutput(linkFor(flow.target()), protocol, flow) ? Way.HOST_LINK : Way.REFUSED;
            } catch (IOException e) {
                cause = ". The host's firewall cannot decide instead: " + e.getMessage();
            }
        }
        boolean hasPort = protocol == IpProtocol.TCP || protocol == IpProtocol.UDP;
        if (hasPort && (port == NameAnswer.PORT || isOpened(client, port))) {
            return Way.DIRECT;
        }
        if (hasPort && !rules.isOpenOnHost(port) && client.isFirstRefusalOnHost()) {
            LOG.warn(
                    "refused {} access to port {} of its own host, {}: to allow it, add the port to gateway.hostPorts, or"
                            + " call GatewayRules.openHostPort{}",
                    flow.client(),
                    port,
                    flow.target(),
                    cause);
        }
        return Way.REFUSED;
    }

    private boolean isClosedGuest(GatewayClient client, Flow flow) throws IOException {
        IpAddress target = flow.target();
        if (!guests.containsKey(target)) {
            guests.put(target, bridges.subnetOf(target));
        }
        GuestBridges.Subnet subnet = guests.get(target).orElse(null);
        if (subnet == null
                || (names(rules, subnet, target)
                        && client.rules().stream().allMatch(each -> names(each, subnet, target)))) {
            return false;
        }
        if (client.isFirstRefusalOnHost()) {
            LOG.warn(
                    "refused {} access to {} behind its host's bridge {}: to allow it, add {} or a part of it to"
                            + " gateway.allow, or to GatewayRules.allow",
                    flow.client(),
                    target,
                    subnet.bridge(),
                    subnet.range());
        }
        return true;
    }

    /** Returns whether rules allow an address with a range that lies entirely within its subnet. */
    private static boolean names(GatewayRules rules, GuestBridges.Subnet subnet, IpAddress address) {
        return rules.allowed().stream()
                .anyMatch(range -> range.contains(address)
                        && subnet.range().contains(range.base())
                        && subnet.range().contains(range.last()));
    }

    private boolean isOpened(GatewayClient client, int port) {
        return rules.isOpenOnHost(port) && client.rules().stream().allMatch(each -> each.isOpenOnHost(port));
    }

    private static boolean passesOutput(HostLink link, int protocol, Flow flow) throws IOException {
        return switch (protocol) {
            case IpProtocol.TCP -> true; // The relay finds out, because that can take time.
            case IpProtocol.UDP -> OutputProbe.passesUdp(link, flow.target(), flow.targetPort());
            default -> OutputProbe.passesEcho(flow.target(), flow.clientPort());
        };
    }

    /** Returns the link, after creating or repairing it if necessary. */
    private HostLink linkFor(IpAddress target) throws IOException {
        int version = target.bits();
        IOException failure = failures.get(version);
        if (failure != null) {
            throw failure;
        }
        try {
            if (!configured.contains(version) && (link == null || !link.configure(target.isIpv4()))) {
                close();
                link = platform.openHostLink();
                if (!link.configure(target.isIpv4())) {
                    throw new IOException("the veth pair to the host was deleted or renamed as soon as it was created");
                }
            }
        } catch (IOException e) {
            failures.put(version, e);
            throw e;
        }
        configured.add(version);
        return Objects.requireNonNull(link);
    }

    /** Runs a few system calls in the network namespace of a way's sockets. */
    <T> T call(Way way, Callable<T> code) throws IOException {
        if (way == Way.DIRECT) {
            return HostSockets.NamespaceRunner.CURRENT.call(code);
        }
        if (way == Way.REFUSED || link == null) {
            throw new IOException("there is no way to the host");
        }
        return link.call(code);
    }

    /** Deletes the link. Another thread may call this once the event loop has ended. */
    @Override
    public void close() throws IOException {
        HostLink last = link;
        link = null;
        configured.clear();
        if (last != null) {
            last.close();
        }
    }
}
