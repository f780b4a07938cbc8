package io.dunlin.interop.events;

import io.dunlin.node.AllocationTimeoutException;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.KeysConfig;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PoolsConfig;
import io.dunlin.node.Problem;
import io.dunlin.node.RefusedException;
import io.dunlin.node.ServiceSpec;
import io.dunlin.overlay.Overlay;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs a {@link Workload} on an {@code Overlay} or an {@code OverlayNode}, with the files of its working directory. */
public final class LibraryProgram {
    private static final Path KEY_FILE = Path.of(Member.KEY_FILE).toAbsolutePath();
    private static final Path DISK = Path.of(Member.DISK).toAbsolutePath();

    private final Workload workload = new Workload();
    private final String name;
    private final String service;
    private final String target;
    private final String address;
    private final String[] seeds;
    private volatile @Nullable Supplier<List<Problem>> health;

    private LibraryProgram(String[] arguments) {
        name = arguments[1];
        service = arguments[2];
        target = arguments[3];
        address = arguments[4];
        seeds = arguments[5].split(",", -1);
    }

    public static void main(String[] arguments) {
        var program = new LibraryProgram(arguments);
        program.workload.commands().add("status", program::status).start();
        try {
            if (arguments[0].equals("OVERLAY")) {
                program.startOverlay();
            } else {
                program.startNode();
            }
        } catch (IOException | RuntimeException e) {
            System.out.println("cannot start: " + e);
            System.exit(1);
        }
    }

    /** Writes JSON by hand, because loading Jackson would slow every start. */
    private Object status() {
        Supplier<List<Problem>> current = health;
        return current == null
                ? "{}"
                : current.get().stream()
                        .map(problem -> "{\"kind\": \"%s\", \"subject\": \"%s\", \"detail\": \"%s\"}"
                                .formatted(problem.kind(), plain(problem.subject()), plain(problem.detail())))
                        .collect(Collectors.joining(", ", "{\"problems\": [", "]}"));
    }

    private static String plain(String text) {
        return text.replaceAll("[\"\\\\\\p{Cntrl}]", " ");
    }

    private void startOverlay() throws IOException {
        Overlay overlay = Overlay.named(name)
                .network("backend")
                .service(service)
                .keyFile(KEY_FILE)
                .state(DISK)
                .address(address)
                .join(seeds)
                .start();
        closeAtExit(overlay);
        health = () -> overlay.health().problems();
        workload.start(overlay.serverSocketFactory(), overlay.socketFactory(), target);
    }

    private void startNode() throws IOException {
        OverlayNode node = OverlayNode.start(NodeConfig.named(name)
                .dataPath(address)
                .join(seeds)
                .keyFile(KEY_FILE)
                .keys(KeysConfig.DEFAULT.ringFile(DISK.resolve("ring")))
                .pools(PoolsConfig.DEFAULT.stateFile(DISK.resolve("pools"))));
        closeAtExit(node);
        health = node.health()::problems;
        OverlayNetwork network =
                node.network(NetworkSpec.named("backend").vni(4096).subnet("10.1.0.0/24"));
        var _ = retry(() -> network.service(ServiceSpec.named(service)));
        Endpoint endpoint =
                retry(() -> network.attach(EndpointSpec.named(name).sockets().service(service)));
        workload.start(endpoint.serverSocketFactory(), endpoint.socketFactory(), target);
    }

    /** A call that needs an address. */
    private interface Allocation<T> {
        T run() throws IOException;
    }

    /** Repeats what the manual says can be retried. */
    private static <T> T retry(Allocation<T> allocation) throws IOException {
        while (true) {
            try {
                return allocation.run();
            } catch (AllocationTimeoutException e) {
                System.out.println("retrying after " + e);
            } catch (RefusedException e) {
                if (!e.isTemporary()) {
                    throw e;
                }
            }
        }
    }

    private static void closeAtExit(AutoCloseable resource) {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            try {
                resource.close();
            } catch (Exception e) {
                System.out.println("cannot close: " + e);
            }
        }));
    }
}
