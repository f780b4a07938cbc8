package io.dunlin.cli;

import io.dunlin.daemon.api.ControlPath;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.EngineApiReply;
import io.dunlin.daemon.api.request.NodeRequests.GetEngineApi;
import io.dunlin.daemon.errors.ExitCode;
import io.dunlin.daemon.text.JsonText;
import io.dunlin.ipsec.aead.AeadEngines;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.vxlan.io.linux.internal.Linux;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.NetworkInterface;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code overlay-node info}: shows which node features this host supports, and its swarm. */
@Command(
        name = "info",
        description = {
            "Show this host's capabilities and its swarm.",
            "Shows the Java runtime, the socket type, TUN support and encryption engine that a node would use (and why faster ones are unavailable),"
                    + " the process's privileges, the addresses available for the data path, and the swarm and Engine API socket of the running node."
        },
        footer = {
            "  overlay-node info",
            "  sudo overlay-node info",
            "  overlay-node info --format json | jq .interfaces"
        })
final class InfoCommand extends ConsoleCommand implements Callable<Integer> {
    private static final Path TUN = Path.of("/dev/net/tun");

    /** The bit numbers of capabilities in CapEff, from linux/capability.h. */
    private static final int CAP_NET_ADMIN = 12;

    private static final int CAP_SYS_ADMIN = 21;

    @Mixin
    private FormatOption format = new FormatOption();

    @Mixin
    private ControlOptions node = new ControlOptions();

    @Override
    public Integer call() throws IOException {
        HostInfo info = info();
        if (format.value() == FormatOption.Format.JSON) {
            out().println(JsonText.line(info));
        } else {
            info.lines().forEach(this::printLine);
        }
        return ExitCode.OK;
    }

    private HostInfo info() throws IOException {
        AeadEngines engines = AeadEngines.find(System::nanoTime);
        var missing = new LinkedHashMap<String, String>();
        engines.missing().forEach(each -> missing.put(each.engine(), each.why()));
        return new HostInfo(
                Version.text(),
                System.getProperty("java.runtime.version") + ", " + System.getProperty("java.vendor") + ", "
                        + System.getProperty("java.home"),
                System.getProperty("os.name") + " " + System.getProperty("os.version") + ", "
                        + System.getProperty("os.arch") + ", "
                        + Runtime.getRuntime().availableProcessors() + " processors",
                Linux.unavailableReason()
                        .map(reason -> "portable, one datagram at a time: " + reason)
                        .orElse("linux: batched system calls"),
                engines.tested().stream().map(each -> each.engine().name()).toList(),
                missing,
                tun(),
                privileges(),
                ControlPath.directory(System.getenv()).toString(),
                interfaces(),
                SwarmInfo.query(node),
                engineApi());
    }

    private @Nullable EngineApiReply engineApi() {
        try (var client = ControlClient.connect(node.socket())) {
            return client.send(new GetEngineApi());
        } catch (IOException | BadInput _) {
            return null; // The row "swarm" says why no node answers. The Java agent rejects the request.
        }
    }

    private static List<HostInfo.Interface> interfaces() throws IOException {
        var interfaces = new ArrayList<HostInfo.Interface>();
        for (var each : NetworkInterface.networkInterfaces()
                .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
                .toList()) {
            List<String> addresses = each.inetAddresses()
                    .map(address -> IpAddress.of(address).toString())
                    .toList();
            if (!addresses.isEmpty()) {
                interfaces.add(new HostInfo.Interface(each.getName(), each.getMTU(), addresses));
            }
        }
        return interfaces;
    }

    private static String tun() {
        if (!Linux.isAvailable()) {
            return "no: only in-memory endpoints are available";
        }
        try {
            FileChannel.open(TUN, StandardOpenOption.READ, StandardOpenOption.WRITE)
                    .close();
            return "yes, " + TUN;
        } catch (AccessDeniedException e) {
            return "no: " + TUN + " is not accessible (sudo chmod 0666 " + TUN + ", or run as root)";
        } catch (IOException e) {
            return "no: " + TUN + " cannot be opened (sudo modprobe tun): " + e.getMessage();
        }
    }

    private static String privileges() throws IOException {
        Path status = Path.of("/proc/self/status");
        if (!Files.exists(status)) {
            return "unknown on this system";
        }
        long effective = Files.readAllLines(status).stream()
                .filter(line -> line.startsWith("CapEff:"))
                .mapToLong(line -> Long.parseUnsignedLong(
                        line.substring("CapEff:".length()).strip(), 16))
                .findFirst()
                .orElse(0);
        boolean devices = ((effective >> CAP_NET_ADMIN) & 1) != 0;
        boolean namespaces = ((effective >> CAP_SYS_ADMIN) & 1) != 0;
        return (devices ? "CAP_NET_ADMIN: can create devices" : "no CAP_NET_ADMIN: cannot create devices") + "; "
                + (namespaces
                        ? "CAP_SYS_ADMIN: can move them into namespaces"
                        : "no CAP_SYS_ADMIN: cannot move them into namespaces");
    }
}
