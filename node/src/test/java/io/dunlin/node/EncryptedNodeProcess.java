package io.dunlin.node;

import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import io.dunlin.vxlan.packet.DropReason;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Runs a {@link FastKeys} node in a separate process, so that a test can kill, pause and restart it. The process is
 * queried through a line-based protocol.
 */
final class EncryptedNodeProcess {
    private static final String READY = "ready";
    private static final String DROPS = "drops";
    private static final String KEYS = "keys";
    private static final String HEAP = "heap";
    private static final String END = "end";

    private final Process process;
    private final BufferedReader responses;
    private final Writer requests;

    private EncryptedNodeProcess(Process process) {
        this.process = process;
        this.responses = process.inputReader();
        this.requests = process.outputWriter();
    }

    /**
     * Runs until standard input is closed.
     *
     * @param arguments name, data-path address, seed, key ring file, endpoint's namespace, its address, the network's
     *     VNI
     */
    public static void main(String[] arguments) throws IOException {
        var node = OverlayNode.start(FastKeys.node(arguments[0], arguments[1], arguments[2], Path.of(arguments[3])));
        var network = node.network(NetworkSpec.named("secret")
                .vni(Integer.parseInt(arguments[6]))
                .subnet("10.0.0.0/24")
                .encrypted());
        network.attach(EndpointSpec.named(arguments[0])
                .address(arguments[5])
                .namespace(arguments[4])
                .device("eth0"));
        System.out.println(READY);
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            if (line.equals(DROPS)) {
                node.stats().drops().forEach((reason, count) -> System.out.println(reason + " " + count));
            } else if (line.equals(HEAP)) {
                System.gc();
                // The current usage would include the garbage that other threads have created since the collection.
                long used = ManagementFactory.getMemoryPoolMXBeans().stream()
                        .filter(pool -> pool.getType() == MemoryType.HEAP)
                        .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                        .sum();
                System.out.printf("%d%n%d%n", used, Runtime.getRuntime().maxMemory());
            } else {
                KeysStatus keys = node.keys().orElseThrow();
                System.out.printf("%d%n%d%n%s%n", keys.epoch(), keys.peers(), keys.waitingFor());
            }
            System.out.println(END);
        }
        node.close();
        System.exit(0);
    }

    /** Starts the process and waits until its endpoint is attached. */
    static EncryptedNodeProcess start(
            NamespaceLab lab,
            String host,
            String name,
            String dataPath,
            String seed,
            Path ringFile,
            String workload,
            String address,
            int vni) {
        var started = new EncryptedNodeProcess(JavaProgram.start(
                lab,
                host,
                EncryptedNodeProcess.class,
                name,
                dataPath,
                seed,
                ringFile.toString(),
                lab.path(workload).toString(),
                address,
                String.valueOf(vni)));
        JavaProgram.await(started.responses, READY);
        return started;
    }

    private List<String> linesUpTo(String last) {
        try {
            var lines = new ArrayList<String>();
            for (String line = responses.readLine(); !last.equals(line); line = responses.readLine()) {
                if (line == null) {
                    throw new AssertionError("the node exited: " + lines);
                }
                lines.add(line);
            }
            return lines;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<String> query(String request) {
        try {
            requests.write(request + "\n");
            requests.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return linesUpTo(END);
    }

    Map<DropReason, Long> drops() {
        var drops = new EnumMap<DropReason, Long>(DropReason.class);
        for (String line : query(DROPS)) {
            int space = line.indexOf(' ');
            drops.put(DropReason.valueOf(line.substring(0, space)), Long.valueOf(line.substring(space + 1)));
        }
        return drops;
    }

    /**
     * Returns the newest key's epoch, the number of peers that the node can send to, and the peers that it is waiting
     * for.
     */
    List<String> keys() {
        return query(KEYS);
    }

    long epoch() {
        return Long.parseLong(keys().get(0));
    }

    int peers() {
        return Integer.parseInt(keys().get(1));
    }

    /** The used and maximum heap size, in bytes. */
    record Heap(long used, long max) {}

    Heap heap() {
        List<String> sizes = query(HEAP);
        return new Heap(Long.parseLong(sizes.get(0)), Long.parseLong(sizes.get(1)));
    }

    /** Suspends the process until {@link #resume} is called. */
    void pause() {
        signal("STOP");
    }

    void resume() {
        signal("CONT");
    }

    private void signal(String name) {
        Program.run(NamespaceLab.SHORT, List.of("kill", "-" + name, String.valueOf(process.pid())))
                .orFail();
    }

    /** Kills the process with SIGKILL. */
    void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** Shuts the node down gracefully and waits for the process to exit. */
    void stop() {
        try {
            requests.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        process.onExit().join();
    }
}
