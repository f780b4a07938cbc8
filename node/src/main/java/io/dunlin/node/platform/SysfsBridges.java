package io.dunlin.node.platform;

import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds guest bridges without native access, through /proc and /sys. Other systems than Linux have none. */
final class SysfsBridges extends GuestBridges {
    private static final Path DEVICES = Path.of("/sys/class/net");

    private final Map<String, Boolean> hasGuests = new HashMap<>();
    private @Nullable List<KernelRoute> routes;

    @Override
    public Optional<Subnet> subnetOf(IpAddress address) throws IOException {
        if (routes == null) {
            routes = KernelRoute.read(MAX_ROUTE_BYTES);
        }
        for (KernelRoute route : KernelRoute.preferred(routes, address)) {
            if (!isDefault(route.destination()) && hasGuests(route.device())) {
                return Optional.of(new Subnet(route.destination(), route.device()));
            }
        }
        return Optional.empty();
    }

    private boolean hasGuests(String device) throws IOException {
        Boolean known = hasGuests.get(device);
        if (known == null) {
            Path ports = DEVICES.resolve(device).resolve("brif");
            known = Files.isDirectory(ports) && isGuestBridge(device, () -> portsIn(ports));
            hasGuests.put(device, known);
        }
        return known;
    }

    private static List<Port> portsIn(Path directory) throws IOException {
        var ports = new ArrayList<Port>();
        try (var entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                String name = String.valueOf(entry.getFileName());
                ports.add(new Port(name, isVirtualCable(DEVICES.resolve(name))));
            }
        }
        return ports;
    }

    /** Hardware has a parent device, a VLAN or a bond has a lower one, and a tunnel names its type. */
    private static boolean isVirtualCable(Path device) throws IOException {
        try (var carriers = Files.newDirectoryStream(device, "{device,lower_*}")) {
            return !carriers.iterator().hasNext()
                    && !Files.readString(device.resolve("uevent"), StandardCharsets.ISO_8859_1)
                            .contains("DEVTYPE=");
        } catch (NoSuchFileException _) {
            return true; // Its guest has just stopped.
        }
    }
}
