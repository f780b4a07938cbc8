package io.dunlin.daemon.engine;

import io.dunlin.daemon.api.request.SwarmRequests.ConfigureCa;
import io.dunlin.daemon.api.request.SwarmRequests.GetJoinToken;
import io.dunlin.daemon.api.request.SwarmRequests.InitSwarm;
import io.dunlin.daemon.api.request.SwarmRequests.JoinSwarm;
import io.dunlin.daemon.api.request.SwarmRequests.LeaveSwarm;
import io.dunlin.daemon.api.spec.HostAddresses;
import io.dunlin.daemon.handlers.SwarmHandler;
import io.dunlin.daemon.swarm.SwarmHost;
import io.dunlin.engine.host.SwarmAdministration;
import io.dunlin.engine.host.SwarmUnavailableException;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.ClusterSettings;
import io.dunlin.swarm.SwarmRole;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Carries out the Engine API's swarm operations as requests of the control API. */
final class DaemonAdministration implements SwarmAdministration {
    private final SwarmHost host;
    private final SwarmHandler handler;

    private interface Operation<T> {
        T run() throws IOException;
    }

    DaemonAdministration(SwarmHost host) {
        this.host = host;
        this.handler = new SwarmHandler(host);
    }

    @Override
    public void init(Addresses addresses, List<String> pools, @Nullable Integer subnetSize) throws IOException {
        run(() -> handler.init(new InitSwarm(of(addresses), pools, subnetSize, false)));
    }

    @Override
    public void forceNewCluster() throws IOException {
        run(() -> handler.init(new InitSwarm(HostAddresses.DEFAULTS, List.of(), null, true)));
    }

    @Override
    public void join(Addresses addresses, String token, List<String> managers) throws IOException {
        run(() -> handler.join(new JoinSwarm(token, managers, of(addresses))));
    }

    @Override
    public void leave(boolean isForced) throws IOException {
        run(() -> handler.leave(new LeaveSwarm(isForced)));
    }

    @Override
    public ClusterSettings settings() throws IOException {
        return host.membership()
                .orElseThrow(SwarmUnavailableException::noSwarm)
                .cluster()
                .settings();
    }

    @Override
    public String joinToken(SwarmRole role) throws IOException {
        return token(role, false);
    }

    @Override
    public void rotateJoinToken(SwarmRole role) throws IOException {
        token(role, true);
    }

    private String token(SwarmRole role, boolean rotate) throws IOException {
        var request = new GetJoinToken(role.name().toLowerCase(Locale.ROOT), rotate);
        return Objects.requireNonNull(run(() -> handler.joinToken(request)).token());
    }

    @Override
    public void rotateRoot() throws IOException {
        run(() -> handler.configureCa(new ConfigureCa(true, null)));
    }

    @Override
    public void setCertificateLifetime(Duration lifetime) throws IOException {
        int seconds = Math.clamp(lifetime.toSeconds(), 0, Integer.MAX_VALUE);
        run(() -> handler.configureCa(new ConfigureCa(false, seconds)));
    }

    private static HostAddresses of(Addresses given) {
        return new HostAddresses(given.advertise(), given.listen(), given.dataPath(), given.dataPathPort());
    }

    private static <T> T run(Operation<T> operation) throws IOException {
        try {
            return operation.run();
        } catch (BadInput e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
