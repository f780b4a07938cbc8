package io.dunlin.vxlan.io.linux.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A temporary network namespace with loopback up. Its name includes the process ID, so that concurrent test runs do not
 * collide.
 */
public final class TestNamespace implements AutoCloseable {
    private static final AtomicInteger COUNT = new AtomicInteger();

    private final String name = "dlt-" + ProcessHandle.current().pid() + "-" + COUNT.incrementAndGet();

    private TestNamespace() {}

    /** Creates a namespace, or skips the test if that is not possible. */
    public static TestNamespace create() throws IOException, InterruptedException {
        var namespace = new TestNamespace();
        var made = Output.of("ip", "netns", "add", namespace.name);
        assumeTrue(made.exitCode == 0, () -> "needs root and iproute2 to make a network namespace: " + made.text);
        namespace.ip("link", "set", "lo", "up");
        return namespace;
    }

    public String name() {
        return name;
    }

    public NetworkNamespace namespace() {
        return NetworkNamespace.named(name);
    }

    /** Runs {@code ip} in the namespace and returns its output. */
    public String ip(String... arguments) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of("ip", "-n", name));
        command.addAll(List.of(arguments));
        var output = Output.of(command.toArray(String[]::new));
        if (output.exitCode != 0) {
            throw new IOException(String.join(" ", command) + ": " + output.text);
        }
        return output.text;
    }

    /**
     * Throttles {@code device} to almost nothing, so that sent packets stay in the kernel and fill the sender's buffer.
     */
    public void stall(String device) throws IOException, InterruptedException {
        stall(device, 1_000_000_000);
    }

    /** Stalls a device, for which the kernel then queues the given number of bytes before it drops packets. */
    public void stall(String device, int queue) throws IOException, InterruptedException {
        var output = Output.of(
                "tc",
                "-n",
                name,
                "qdisc",
                "replace",
                "dev",
                device,
                "root",
                "tbf",
                "rate",
                "8kbit",
                "burst",
                "70000",
                "limit",
                String.valueOf(queue));
        assumeTrue(output.exitCode == 0, () -> "needs tc and sch_tbf to stall a device: " + output.text);
    }

    /** Runs {@code ip} in the namespace and returns its JSON output without spaces, for substring matching. */
    public String json(String... arguments) throws IOException, InterruptedException {
        var all = new ArrayList<>(List.of("-j"));
        all.addAll(List.of(arguments));
        var command = new ArrayList<>(List.of("ip", "-n", name));
        command.addAll(all);
        return Output.of(command.toArray(String[]::new)).text.replace(" ", "");
    }

    public void remove() throws IOException, InterruptedException {
        Output.of("ip", "netns", "del", name);
    }

    @Override
    public void close() throws IOException {
        try {
            remove();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private record Output(int exitCode, String text) {
        static Output of(String... command) throws IOException, InterruptedException {
            Process process;
            try {
                process = new ProcessBuilder(command).redirectErrorStream(true).start();
            } catch (IOException e) {
                return new Output(-1, String.valueOf(e.getMessage()));
            }
            var text = new String(process.getInputStream().readAllBytes(), UTF_8);
            return new Output(process.waitFor(), text);
        }
    }
}
