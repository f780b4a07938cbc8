package io.dunlin.interop.lifecycle;

import io.dunlin.interop.lab.UnderlayCapture;
import io.dunlin.overlay.Overlay;
import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import javax.net.ServerSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * A backend that answers with its name, and keeps calling the services web, api and db. Its name is that of its service,
 * followed by a hyphen and a number. It uses the library if further arguments give a key file, a subnet and seeds.
 *
 * <p>For the input {@code TAG NAME...}, it prints {@code TAG done} once each of these backends has answered again.
 * With the property {@link #STEADY}, it also prints each call that fails although the rules allow it.
 */
public final class Replica {
    /** The system property for a run without faults, in which only a busy machine can delay a call. */
    static final String STEADY = "replica.steady";

    static final String FAILED = "FAILED: ";
    static final int PORT = 7000;

    private static final int TIMEOUT_MILLIS = Boolean.getBoolean(STEADY) ? 30_000 : 1000;
    private static final long PAUSE_NANOS = 100_000_000;

    private static final Set<String> FAILURES = ConcurrentHashMap.newKeySet();

    private static volatile boolean reportsFailures = Boolean.getBoolean(STEADY);

    private Replica() {}

    public static void main(String[] arguments) throws IOException {
        String name = arguments[0];
        Overlay overlay = arguments.length == 1 ? null : join(arguments);
        ServerSocket listener = (overlay == null ? ServerSocketFactory.getDefault() : overlay.serverSocketFactory())
                .createServerSocket(PORT);
        Set<String> awaited = ConcurrentHashMap.newKeySet();
        repeat(0, () -> {
            try (Socket client = listener.accept()) {
                new DataOutputStream(client.getOutputStream()).writeUTF(name + " " + UnderlayCapture.MARKER);
            }
        });
        for (String service : List.of("web", "api", "db")) {
            repeat(PAUSE_NANOS, () -> {
                String backend;
                try {
                    backend = call(overlay, service);
                } catch (IOException e) {
                    if (reportsFailures && (!service.equals("db") || name.startsWith("api"))) {
                        System.out.println(FAILED + name + " called " + service + ": " + e);
                    }
                    throw e;
                }
                if (!backend.startsWith(service) || backend.startsWith("db") && name.startsWith("web")) {
                    System.out.println("VIOLATION: " + name + " called " + service + ", and " + backend + " answered");
                }
                awaited.remove(backend);
            });
        }
        System.out.println("ready");
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            List<String> words = List.of(line.split(" ", -1));
            awaited.addAll(words.subList(1, words.size()));
            for (int i = 1; !awaited.isEmpty(); i++) {
                if (i % 100 == 0) {
                    System.out.println("no answer from " + awaited + "; recent failures: " + FAILURES);
                    FAILURES.clear();
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
            System.out.println(words.get(0) + " done");
        }
        reportsFailures = false; // The exit cuts off this JVM's own calls.
        if (overlay != null) {
            overlay.drain();
            overlay.close();
        }
    }

    private static Overlay join(String[] arguments) throws IOException {
        String service = arguments[0].substring(0, arguments[0].indexOf('-'));
        Overlay.Builder builder = Overlay.named(arguments[0])
                .service(service)
                .keyFile(Path.of(arguments[1]))
                .timeout(Duration.ofSeconds(90))
                .join(Arrays.copyOfRange(arguments, 3, arguments.length));
        if (!arguments[2].isEmpty()) {
            builder.subnet(arguments[2]);
        }
        return (service.equals("db") ? builder.allowFrom("api") : builder).start();
    }

    private static String call(@Nullable Overlay overlay, String service) throws IOException {
        InetAddress address = overlay == null
                ? InetAddress.getByName(service + ".overlay")
                : overlay.resolve(service).get(0);
        try (Socket socket =
                overlay == null ? new Socket() : overlay.socketFactory().createSocket()) {
            socket.connect(new InetSocketAddress(address, PORT), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            return new DataInputStream(socket.getInputStream()).readUTF().split(" ", 2)[0];
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    private static void repeat(long pauseNanos, Step step) {
        var thread = new Thread(() -> {
            while (true) {
                try {
                    step.run();
                    LockSupport.parkNanos(pauseNanos);
                } catch (IOException e) {
                    FAILURES.add(e.toString()); // Calls may fail during a fault. The test checks that they recover.
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
            }
        });
        thread.setDaemon(true);
        thread.start();
    }
}
