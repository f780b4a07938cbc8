package io.dunlin.interop.lab;

import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.opentest4j.TestAbortedException;

/**
 * The hosts, processes and files of a test. If the test fails, the output of every process is printed. Everything is
 * removed after the test, or after the last test of the class if the field is static.
 *
 * <pre>{@code
 * @RegisterExtension
 * final Lab lab = new Lab();
 *
 * Host first = lab.loopbackHost();
 * Child server = first.java(Server.class).agent("name=web,network=backend").start();
 * server.awaitLine("listening");
 * lab.loopbackHost().java(Client.class, "web").agent("name=client,network=backend,join=" + first.address()).run();
 * }</pre>
 */
public final class Lab implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
    private static final String UNDERLAY_SUBNET = "192.168.39.";
    private static final String GATEWAY = UNDERLAY_SUBNET + "254";
    private static final int FIRST_LOOPBACK_SUBNET = 224;
    private static final int RESERVATION_PORT = 17_946;

    private final List<Child> children = new CopyOnWriteArrayList<>();
    private final Map<Path, Path> copies = new HashMap<>();
    private final List<Path> mounts = new ArrayList<>();
    private final Thread closeAtExit = new Thread(this::close, "lab-cleanup");
    private @Nullable Path directory;
    private @Nullable NamespaceLab namespaces;
    private @Nullable ServerSocket reservation;
    private boolean sharedByClass;
    private int hosts;

    /** Returns a host that is an unused loopback address. Its processes run as the current user. */
    public synchronized Host loopbackHost() {
        int number = ++hosts;
        return new Host(this, "host" + number, loopbackSubnet() + number, List.of(), false);
    }

    /**
     * Returns a host that is a network namespace on the underlay 192.168.39.0/24. Its JVMs run as an ordinary user. The
     * test is skipped if namespaces cannot be created.
     *
     * <p>The host has a default route, so that a packet that misses the overlay appears on the underlay. It ends at the
     * bridge. The host has no DNS server, so it resolves only the names in {@code /etc/hosts}.
     */
    public synchronized Host namespaceHost(String name) {
        String address = UNDERLAY_SUBNET + ++hosts;
        NamespaceLab network = namespaces();
        network.host(name, address + "/24").ip(name, "route", "add", "default", "via", GATEWAY);
        String namespace = network.path(name).getFileName().toString();
        try {
            Path etc = Files.createDirectories(Path.of("/etc/netns", namespace));
            makeReadable(Files.writeString(etc.resolve("resolv.conf"), "nameserver 127.0.0.1\n"));
            makeReadable(Files.writeString(etc.resolve("nsswitch.conf"), "hosts: files\n"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Host(this, name, address, inside(name), true);
    }

    /** Returns a namespace that has no underlay, in which to run the workload of a TUN endpoint as an ordinary user. */
    public synchronized Host workloadHost(String name) {
        namespaces().namespace(name);
        return new Host(this, name, "", inside(name), true);
    }

    /** Skips the test unless network namespaces and the given programs are available. */
    public static void assumeNamespaces(String... programs) {
        Optional<String> obstacle = NamespaceLab.obstacle(programs);
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
    }

    /** Returns the namespaces of this test, for example to add one for a TUN workload. */
    public synchronized NamespaceLab namespaces() {
        if (namespaces == null) {
            assumeNamespaces("setpriv");
            directory();
            namespaces = new NamespaceLab(1500);
            namespaces.ip(NamespaceLab.SWITCH, "address", "add", GATEWAY + "/24", "dev", "br0");
        }
        return namespaces;
    }

    /** Starts a program as root in one of the {@link #namespaces}. */
    public Child startIn(String namespace, String label, List<String> command) {
        var all = new ArrayList<>(inside(namespace));
        all.addAll(command);
        return start(label, new ProcessBuilder(all).directory(directory().toFile()));
    }

    /** Starts any process. The label identifies it in failure messages. */
    public Child start(String label, ProcessBuilder process) {
        directory();
        var child = new Child(label, process);
        children.add(child);
        return child;
    }

    /** Returns a temporary directory that every user can read. Its path is short enough for Unix domain sockets. */
    public synchronized Path directory() {
        if (directory == null) {
            try {
                directory = Files.createTempDirectory("lab");
                Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            Runtime.getRuntime().addShutdownHook(closeAtExit);
        }
        return directory;
    }

    /**
     * Returns a copy of a file or directory that every user can read. The checkout and Maven's repository may be
     * private.
     */
    public synchronized Path readableCopy(Path original) {
        return copies.computeIfAbsent(original.toAbsolutePath().normalize(), source -> {
            Path copy = directory().resolve("copies/" + copies.size()).resolve(source.getFileName());
            try (var files = Files.walk(source)) {
                for (Path parent : List.of(directory().resolve("copies"), copy.resolveSibling(""))) {
                    makeReadable(Files.createDirectories(parent));
                }
                for (Path file : files.toList()) {
                    makeReadable(Files.copy(file, copy.resolve(source.relativize(file))));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return copy;
        });
    }

    /** Creates a directory that is a file system in memory, with mount options such as {@code size=1m}. Needs root. */
    public synchronized void mountTmpfs(Path path, String options) throws IOException {
        String target = Files.createDirectory(path).toString();
        Program.run(Child.TIMEOUT, List.of("mount", "-t", "tmpfs", "-o", options, "tmpfs", target))
                .orFail();
        mounts.add(path);
    }

    private static void makeReadable(Path path) throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private List<String> inside(String namespace) {
        return List.of(
                "ip",
                "netns",
                "exec",
                namespaces().path(namespace).getFileName().toString());
    }

    /** Reserves a subnet 127.0.N.0/24 against tests in other JVMs by listening on its last address. */
    private String loopbackSubnet() {
        for (int subnet = FIRST_LOOPBACK_SUBNET; reservation == null; subnet++) {
            try {
                reservation = new ServerSocket(RESERVATION_PORT, 1, InetAddress.ofLiteral("127.0." + subnet + ".254"));
            } catch (BindException taken) {
                if (subnet == 255) {
                    throw new UncheckedIOException("no loopback subnet is free", taken);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return reservation.getInetAddress().getHostAddress().replaceFirst("254$", "");
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        sharedByClass = true;
    }

    @Override
    public void afterEach(ExtensionContext context) {
        printOutputIfFailed(context);
        if (!sharedByClass) {
            closeNow();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        printOutputIfFailed(context);
        closeNow();
    }

    private void printOutputIfFailed(ExtensionContext context) {
        if (context.getExecutionException()
                .filter(failure -> !(failure instanceof TestAbortedException))
                .isPresent()) {
            children.forEach(child -> System.err.println(child.report()));
        }
    }

    private void closeNow() {
        Runtime.getRuntime().removeShutdownHook(closeAtExit);
        close();
    }

    private synchronized void close() {
        children.reversed().forEach(Child::kill);
        children.clear();
        copies.clear();
        if (namespaces != null) {
            namespaces.close();
            namespaces = null;
        }
        while (!mounts.isEmpty()) {
            Program.run(
                            Child.TIMEOUT,
                            List.of("umount", "--lazy", mounts.removeLast().toString()))
                    .orFail();
        }
        if (directory != null) {
            Program.run(Child.TIMEOUT, List.of("rm", "-rf", directory.toString()))
                    .orFail();
            directory = null;
        }
        if (reservation != null) {
            try {
                reservation.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            reservation = null;
        }
    }
}
