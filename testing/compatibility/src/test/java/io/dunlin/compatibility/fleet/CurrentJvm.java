package io.dunlin.compatibility.fleet;

import io.dunlin.node.packet.NodeRoutes;
import io.dunlin.node.packet.path.StandIns;
import io.dunlin.node.packet.workers.RouteReaders;
import io.dunlin.node.settings.Settings;
import io.dunlin.node.state.addresses.HolderNames;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.ServiceRole;
import io.dunlin.node.state.services.AddressConflicts;
import io.dunlin.node.state.services.AddressMoves;
import io.dunlin.node.state.services.NameInNetwork;
import io.dunlin.overlay.seeds.SimulatedSeedSearch;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** A JVM that finds its cluster, chooses addresses and resolves conflicts with the current code. */
final class CurrentJvm extends SimulatedJvm implements RouteReaders, AddressMoves.Ledger {
    private final NodeRoutes routes = new NodeRoutes(table, peers, identities, services, new StandIns(), this, rebuild);
    private final AddressConflicts conflicts =
            new AddressConflicts(services.holders(), services.definitions(), VNI, List.of(subnet), this);
    private final AddressMoves moves = new AddressMoves(name, conflicts, this);
    private final Consumer<String> onMove;

    CurrentJvm(Settings settings, Consumer<String> onMove) {
        super(settings);
        this.onMove = onMove;
        services.onHandover(routes::suspend);
    }

    @Override
    Optional<List<IpAddress>> choose(String holder) {
        return conflicts.choose(name, holder, Set.of());
    }

    @Override
    EndpointRecord record(long mac, List<IpAddress> addresses, ServiceRole role) {
        return new EndpointRecord(VNI, mac, addresses, role, List.of(), "", Map.of(), true, true, null);
    }

    @Override
    void resolveConflicts() {
        if (definition != null) {
            moves.ofService(definition).ifPresent(this::define);
        }
        if (endpoint != null) {
            moves.ofEndpoint(name, gossip.tables().generation(), endpoint).ifPresent(this::setAddresses);
        }
    }

    @Override
    public Set<IpAddress> reserved() {
        return Set.of(); // Each choice is announced at once.
    }

    @Override
    public void move(String holder, List<IpAddress> addresses, String loss) {
        onMove.accept(HolderNames.isVips(holder) ? "virtual IPs" : "endpoints");
    }

    @Override
    void searchSeeds(Runnable then) {
        new SimulatedSeedSearch().run(host, host, SimulatedHost.SEED_NAME, then);
    }

    @Override
    void publishRoutes() {
        routes.publish();
    }

    @Override
    boolean mayDial(String target, IpAddress address) {
        return !services.holders().hasLost(NameInNetwork.of(VNI, target), address);
    }

    @Override
    public void onRoutesChanged() {}

    @Override
    public void awaitBatches() {}
}
