package io.dunlin.daemon.handlers;

import io.dunlin.daemon.api.reply.EngineApiReply;
import io.dunlin.daemon.api.reply.SwarmReply;
import io.dunlin.daemon.api.reply.TrustReply;
import io.dunlin.daemon.api.request.SwarmRequests.BackUpSwarm;
import io.dunlin.daemon.api.request.SwarmRequests.ConfigureCa;
import io.dunlin.daemon.api.request.SwarmRequests.GetJoinToken;
import io.dunlin.daemon.api.request.SwarmRequests.InitSwarm;
import io.dunlin.daemon.api.request.SwarmRequests.JoinSwarm;
import io.dunlin.daemon.api.request.SwarmRequests.LeaveSwarm;
import io.dunlin.daemon.api.request.SwarmRequests.RestoreSwarm;
import io.dunlin.daemon.api.request.SwarmRequests.SetHeartbeat;
import io.dunlin.daemon.api.spec.HostAddresses;
import io.dunlin.daemon.config.PoolRanges;
import io.dunlin.daemon.swarm.EngineApiStatus;
import io.dunlin.daemon.swarm.SwarmAddresses;
import io.dunlin.daemon.swarm.SwarmHost;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.syntax.TypedAddress;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.SwarmRole;
import io.dunlin.swarm.assembly.Credentials;
import io.dunlin.swarm.assembly.SwarmMembership;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Handles the control API requests for the host's swarm membership, and for the swarm's join tokens, root CA and
 * backups. The Engine API changes the membership through this class too.
 */
public record SwarmHandler(SwarmHost host) {
    /** Short, because each step of a rolling update in a nearly full subnet waits for the addresses of the old tasks. */
    private static final Duration QUARANTINE = Duration.ofSeconds(10);

    SwarmReply status() {
        return reply(null);
    }

    EngineApiReply engineApi() {
        EngineApiStatus status = host.engineApi();
        return new EngineApiReply(status.socket().map(Path::toString).orElse(null), status.reason());
    }

    public SwarmReply init(InitSwarm request) throws IOException {
        if (request.forceNewCluster()) {
            host.forceNewCluster();
        } else {
            IpamConfig pools = request.pools().isEmpty() && request.maskLength() == null
                    ? IpamConfig.defaults()
                    : PoolRanges.of(request.pools(), request.maskLength());
            host.init(
                    resolve(request.addresses()),
                    pools.quarantine(QUARANTINE),
                    Objects.requireNonNullElse(request.addresses().dataPathPort(), NodeConfig.VXLAN_PORT));
        }
        return reply(host.credentials().joinToken(SwarmRole.WORKER));
    }

    public SwarmReply join(JoinSwarm request) throws IOException {
        String token = request.token();
        if (token != null) {
            SwarmMembership.checkToken(token);
        }
        List<InetSocketAddress> managers = request.managers().stream()
                .map(text -> TypedAddress.parse(text, SwarmAddresses.PORT))
                .map(address -> new InetSocketAddress(address.host(), address.port()))
                .toList();
        if (managers.isEmpty()) {
            throw new BadInput(
                    "missing field \"managers\": expected the address of at least one manager, such as 192.168.99.100:2377");
        }
        if (host.isMember()) {
            host.findManagers(
                    request.addresses().equals(HostAddresses.DEFAULTS) ? null : resolve(request.addresses(), managers),
                    managers);
        } else if (token != null) {
            host.join(resolve(request.addresses(), managers), token, managers);
        } else {
            throw new BadInput(
                    "missing join token: specify --token or --token-file (\"overlay-node swarm join-token worker\" prints it on a manager)");
        }
        return status().with(host.awaitReachability());
    }

    public SwarmReply leave(LeaveSwarm request) throws IOException {
        SwarmReply before = status();
        host.leave(request.force());
        return before;
    }

    SwarmReply stopTasks() throws IOException {
        host.stopTasks();
        return status();
    }

    public SwarmReply joinToken(GetJoinToken request) throws IOException {
        SwarmRole role = switch (request.role()) {
            case "worker" -> SwarmRole.WORKER;
            case "manager" -> SwarmRole.MANAGER;
            case String other -> throw new BadInput("unknown role \"" + other + "\": expected worker or manager");
        };
        Credentials credentials = host.credentials();
        return reply(request.rotate() ? credentials.rotateJoinToken(role) : credentials.joinToken(role));
    }

    public TrustReply configureCa(ConfigureCa request) throws IOException {
        Credentials credentials = host.credentials();
        Integer seconds = request.certificateSeconds();
        if (seconds != null) {
            credentials.certificateLifetime(Duration.ofSeconds(seconds));
        }
        if (request.rotate()) {
            credentials.rotateRoot();
        }
        return new TrustReply(
                credentials.rootCertificates(),
                credentials.uncertified(),
                credentials.certificateLifetime().toSeconds());
    }

    SwarmReply requireVerified() throws IOException {
        host.runningSwarm().get().orElseThrow(this::unavailable).swarm().requireVerified();
        return status();
    }

    SwarmReply setHeartbeat(SetHeartbeat request) throws IOException {
        Duration period = Duration.ofMillis(request.periodMillis());
        host.runningSwarm().get().orElseThrow(this::unavailable).swarm().setDispatcherHeartbeat(period);
        return status();
    }

    SwarmReply backUp(BackUpSwarm request) throws IOException {
        host.backup(Path.of(request.file()));
        return status();
    }

    SwarmReply restore(RestoreSwarm request) throws IOException {
        host.restore(resolve(request.addresses()), Path.of(request.file()));
        return reply(host.credentials().joinToken(SwarmRole.WORKER));
    }

    /** Returns the exception to throw when a request requires a swarm node but none is running. */
    BadInput unavailable() {
        return new BadInput(
                host.isMember()
                        ? "the node is starting or restarting: try again in a moment"
                        : "this node is not part of a swarm: initialize one with \"overlay-node swarm init\", or join one with \"overlay-node swarm join\"");
    }

    private static SwarmAddresses resolve(HostAddresses addresses) {
        return SwarmAddresses.choose(
                addresses.advertise(), addresses.listen(), addresses.dataPath(), addresses.dataPathPort());
    }

    /** Resolves the addresses of a joining node, which prefers the address family in which it reaches the managers. */
    private SwarmAddresses resolve(HostAddresses addresses, List<InetSocketAddress> managers) {
        boolean prefersIpv4 = !(managers.getFirst().getAddress() instanceof Inet6Address);
        return SwarmAddresses.choose(
                addresses.advertise(),
                addresses.listen(),
                addresses.dataPath(),
                addresses.dataPathPort(),
                prefersIpv4,
                host.sourceAddress(managers.getFirst()));
    }

    private SwarmReply reply(@Nullable String token) {
        return SwarmReply.of(host.status(), token);
    }
}
