package io.dunlin.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Creates the hosts and workloads of a test as Linux network namespaces. {@link #close} removes them and everything in
 * them, even if the test failed. Namespace names include the process ID and a counter, so that concurrent labs do not
 * collide.
 *
 * <p>Hosts are connected by a bridge in its own namespace, so the machine's network is never touched.
 * <pre>
 *   host "a" --veth u0--+
 *   host "b" --veth u0--+-- bridge (namespace "switch")
 *   host "c" --veth u0--+
 * </pre>
 */
public final class NamespaceLab implements AutoCloseable {
    /** The timeout for operations that should complete immediately. */
    public static final Duration SHORT = Duration.ofSeconds(20);

    /** The name of each host's underlay device. */
    public static final String UNDERLAY = "u0";

    /** The name of the network namespace that contains the underlay bridge. */
    public static final String SWITCH = "switch";

    private static final AtomicInteger LABS = new AtomicInteger();

    private final String prefix = "dlt" + ProcessHandle.current().pid() + "-" + LABS.incrementAndGet() + "-";
    private final List<String> namespaces = new ArrayList<>();
    private final List<Process> started = new ArrayList<>();
    private final int underlayMtu;
    private int ports;

    /**
     * Creates a test network that initially contains only the bridge.
     *
     * @param underlayMtu the MTU of all underlay devices, in bytes
     */
    public NamespaceLab(int underlayMtu) {
        this.underlayMtu = underlayMtu;
        namespace(SWITCH);
        ip(SWITCH, "link", "add", "br0", "type", "bridge");
        ip(SWITCH, "link", "set", "br0", "mtu", String.valueOf(underlayMtu), "up");
    }

    /**
     * Returns the reason to skip a test that needs network namespaces and the given programs, or empty if the test can
     * run.
     */
    public static Optional<String> obstacle(String... programs) {
        if (!System.getProperty("os.name").equals("Linux")) {
            return Optional.of("network namespaces require Linux");
        }
        for (String program :
                Stream.concat(Stream.of("ip"), Arrays.stream(programs)).toList()) {
            if (!Program.isInstalled(program)) {
                return Optional.of(program + " is not installed");
            }
        }
        if (!Files.isReadable(Path.of("/dev/net/tun")) || !Files.isWritable(Path.of("/dev/net/tun"))) {
            return Optional.of("/dev/net/tun is missing or not accessible");
        }
        try {
            return Files.getOwner(Path.of("/proc/self")).getName().equals("root")
                    ? Optional.empty()
                    : Optional.of("network namespaces require root");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Creates a network namespace that has only a loopback device. The other methods of this class refer to it by
     * {@code name}.
     */
    public NamespaceLab namespace(String name) {
        Program.run(SHORT, List.of("ip", "netns", "add", prefix + name)).orFail();
        namespaces.add(name);
        ip(name, "link", "set", "lo", "up");
        return this;
    }

    /** Deletes a namespace, as happens when a workload exits. {@link #namespace} can then reuse the name. */
    public void remove(String name) {
        Program.run(SHORT, List.of("ip", "netns", "del", prefix + name)).orFail();
        namespaces.remove(name);
    }

    /** Creates a namespace that is attached to the underlay, with addresses such as {@code 192.168.39.1/24}. */
    public NamespaceLab host(String name, String... addresses) {
        namespace(name);
        String port = "p" + ++ports;
        String mtu = String.valueOf(underlayMtu);
        Program.run(
                        SHORT,
                        List.of(
                                "ip",
                                "link",
                                "add",
                                UNDERLAY,
                                "mtu",
                                mtu,
                                "netns",
                                prefix + name,
                                "type",
                                "veth",
                                "peer",
                                "name",
                                port,
                                "mtu",
                                mtu,
                                "netns",
                                prefix + SWITCH))
                .orFail();
        ip(SWITCH, "link", "set", port, "master", "br0", "up");
        for (String address : addresses) {
            String[] command = {"address", "add", address, "dev", UNDERLAY};
            ip(name, address.contains(":") ? with(command, "nodad") : command);
        }
        ip(name, "link", "set", UNDERLAY, "up");
        return this;
    }

    /** Creates a TAP device on the underlay, for a virtual machine that runs in the namespace {@link #SWITCH}. */
    public NamespaceLab tap(String device) {
        ip(SWITCH, "tuntap", "add", "dev", device, "mode", "tap");
        ip(SWITCH, "link", "set", device, "mtu", String.valueOf(underlayMtu), "master", "br0", "up");
        return this;
    }

    /** Returns the path of a namespace in the file system. */
    public Path path(String name) {
        return Path.of("/run/netns", prefix + name);
    }

    /** Runs {@code ip} in a network namespace and returns its output. Fails the test if the command fails. */
    public String ip(String name, String... arguments) {
        return Program.run(SHORT, List.of(with(new String[] {"ip", "-n", prefix + name}, arguments)))
                .orFail()
                .output();
    }

    /** Runs a program in a namespace, with the timeout {@link #SHORT}. */
    public Program.Result run(String name, String... command) {
        return run(name, SHORT, command);
    }

    /** Runs a program in a namespace, with the given timeout. */
    public Program.Result run(String name, Duration limit, String... command) {
        return Program.run(limit, inside(name, command));
    }

    /** Starts a program in a namespace. {@link #close} kills it if it is still running. */
    public Process start(String name, String... command) {
        try {
            Process process = new ProcessBuilder(inside(name, command))
                    .redirectErrorStream(true)
                    .start();
            started.add(process);
            return process;
        } catch (IOException e) {
            throw new UncheckedIOException(String.join(" ", command), e);
        }
    }

    /** Deletes a namespace and its files in {@code /etc/netns}. */
    public void delete(String name) {
        Program.run(SHORT, List.of("ip", "netns", "del", prefix + name)).orFail();
        namespaces.remove(name);
        deleteResolver(name);
    }

    /** Deletes the namespace's DNS resolver configuration files, which a killed node may have left behind. */
    private void deleteResolver(String name) {
        Path directory = Path.of("/etc/netns", prefix + name);
        try {
            Files.deleteIfExists(directory.resolve("resolv.conf"));
            Files.deleteIfExists(directory.resolve("nsswitch.conf"));
            Files.deleteIfExists(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<String> inside(String name, String... command) {
        return List.of(with(new String[] {"ip", "netns", "exec", prefix + name}, command));
    }

    private static String[] with(String[] first, String... rest) {
        return Stream.concat(Arrays.stream(first), Arrays.stream(rest)).toArray(String[]::new);
    }

    /** Kills the processes that this object started, and deletes the network namespaces that it created. */
    @Override
    public void close() {
        for (Process process : started.reversed()) {
            Program.kill(process);
            process.onExit().join();
        }
        for (String name : List.copyOf(namespaces).reversed()) {
            Program.run(SHORT, List.of("ip", "netns", "del", prefix + name));
            deleteResolver(name);
        }
        namespaces.clear();
    }
}
