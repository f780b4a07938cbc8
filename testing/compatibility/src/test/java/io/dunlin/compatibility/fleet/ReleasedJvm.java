package io.dunlin.compatibility.fleet;

import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.ServiceRole;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.logging.LogManager;

/** A JVM of 0.4.0 whose network has lost its owner. It must run with that release's jars. */
final class ReleasedJvm extends SimulatedJvm {
    private ReleasedJvm(Settings settings) {
        super(settings);
    }

    /** Prints the violations of as many seeds as the argument says. */
    public static void main(String[] arguments) {
        LogManager.getLogManager().reset();
        for (int seed = 0; seed < Integer.parseInt(arguments[0]); seed++) {
            System.out.println(seed + " "
                    + new FleetSimulation(seed, ReleasedJvm::new).run().keySet());
        }
    }

    @Override
    Optional<List<IpAddress>> choose(String holder) {
        var taken = new HashSet<IpAddress>(endpoint == null ? List.of() : endpoint.addresses());
        peers.endpoints(VNI, _ -> true)
                .forEach(claim -> taken.addAll(claim.endpoint().addresses()));
        services.all(VNI).forEach(each -> taken.addAll(each.spec().vips()));
        try {
            Method choose = Class.forName("io.dunlin.overlay.attach.SpareAddress")
                    .getDeclaredMethod("choose", Cidr.class, String.class, Set.class);
            choose.setAccessible(true);
            return ((Optional<?>) choose.invoke(null, subnet, holder, taken))
                    .map(address -> List.of((IpAddress) address));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the jars of 0.4.0 are not on the class path", e);
        }
    }

    @Override
    EndpointRecord record(long mac, List<IpAddress> addresses, ServiceRole role) {
        return new EndpointRecord(VNI, mac, addresses, role);
    }

    @Override
    void resolveConflicts() {}

    @Override
    void publishRoutes() {
        identities.publish(peers);
        table.set(table.get().with(peers::writeRoutes));
    }

    @Override
    boolean mayDial(String target, IpAddress address) {
        return true;
    }
}
