package io.dunlin.interop.lifecycle;

import static java.net.InetAddress.ofLiteral;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.LogManager;
import org.jspecify.annotations.Nullable;

/** A program that knows nothing of the overlay. It runs its arguments as commands, and then its lines of input. */
public final class Puppet {
    private static final int PORT = 7000;
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final BufferedReader INPUT = new BufferedReader(new InputStreamReader(System.in, UTF_8));

    /** Longer than the time after which a drain considers a peer gone. */
    private static final int STALL_SECONDS = 8;

    private static final AtomicInteger readDelaySeconds = new AtomicInteger();

    /** Keeps sockets reachable until the exit, because the garbage collector closes unreachable ones. */
    private static final Queue<Socket> openSockets = new ConcurrentLinkedQueue<>();

    private Puppet() {}

    /** A log manager that takes effect only if nothing has initialized java.util.logging before {@code main}. */
    public static final class OwnLogManager extends LogManager {}

    public static void main(String[] arguments) throws IOException {
        for (String command : arguments) {
            if (command.equals("return")) {
                return;
            }
            run(command);
        }
        System.out.println("ready as " + InetAddress.getLocalHost().getHostAddress());
        for (String command = INPUT.readLine(); command != null; command = INPUT.readLine()) {
            run(command);
        }
    }

    private static void run(String command) {
        String[] words = command.split(" ", -1);
        try {
            System.out.println(command + " -> " + result(words[0], words[words.length - 1]));
        } catch (IOException e) {
            System.out.println(command + " -> " + e);
        }
    }

    private static Object result(String verb, String host) throws IOException {
        return switch (verb) {
            case "listen" -> listen(new ServerSocket(PORT, 50, InetAddress.getLocalHost()));
            case "listen-everywhere" -> listen(new ServerSocket(PORT));
            case "resolve" -> InetAddress.getByName(host).getHostAddress();
            case "reverse" -> ofLiteral(host).getCanonicalHostName();
            case "call" -> call(host, TIMEOUT_MILLIS);
            case "await" -> await(host, 1);
            case "await-two" -> await(host, 2);
            case "await-unknown" -> awaitUnknown(host);
            case "upload" -> upload(host, 2_000_000);
            case "upload-and-close" -> {
                try (var socket = new Socket(host, PORT)) {
                    socket.getOutputStream().write(new byte[2_000_000]);
                    socket.shutdownOutput();
                    yield socket.getInputStream().readAllBytes().length;
                }
            }
            case "upload-on-exit" -> {
                Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                    for (int i = 0; i < 100; i++) {
                        run("call " + host);
                    }
                    run("upload " + host);
                }));
                yield "registered";
            }
            case "hang-on-exit" -> {
                Runtime.getRuntime().addShutdownHook(new Thread(new Semaphore(0)::acquireUninterruptibly));
                yield "registered";
            }
            case "read-forever" -> readForever(host);
            case "stall-once" -> {
                readDelaySeconds.set(STALL_SECONDS);
                yield "armed";
            }
            case "upload-little" -> upload(host, 200_000);
            case "isolation" -> isolation();
            case "exit" -> {
                System.exit(3);
                yield "";
            }
            default -> throw new IllegalArgumentException(verb);
        };
    }

    /** Greets each client with this JVM's name, and reports how much the client sends, if anything. */
    private static String listen(ServerSocket server) {
        Thread.ofPlatform().daemon().start(() -> {
            while (!server.isClosed()) {
                try (Socket client = server.accept()) {
                    client.getOutputStream().write((InetAddress.getLocalHost().getHostName() + "\n").getBytes(UTF_8));
                    LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(readDelaySeconds.getAndSet(0)));
                    long received = client.getInputStream().transferTo(OutputStream.nullOutputStream());
                    if (received > 0) {
                        System.out.println("received " + received);
                    }
                } catch (IOException e) {
                    System.out.println("received " + e);
                }
            }
        });
        return "listening";
    }

    private static String call(String host, int timeoutMillis) throws IOException {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, PORT), timeoutMillis);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            return String.valueOf(new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine());
        }
    }

    /** Calls until the given number of different servers have answered. */
    private static Object await(String host, int servers) throws IOException {
        var names = new TreeSet<String>();
        for (long deadline = deadline(); names.size() < servers; ) {
            try {
                names.add(call(host, 1000));
                pause(deadline, null);
            } catch (IOException e) {
                pause(deadline, e);
            }
        }
        return names;
    }

    private static String awaitUnknown(String host) throws IOException {
        for (long deadline = deadline(); !new InetSocketAddress(host, PORT).isUnresolved(); ) {
            pause(deadline, null);
        }
        return "unknown";
    }

    private static long deadline() {
        return System.nanoTime() + TimeUnit.SECONDS.toNanos(90);
    }

    private static void pause(long deadline, @Nullable IOException last) throws IOException {
        if (System.nanoTime() - deadline > 0) {
            throw new IOException("gave up, last failure: " + last, last);
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
    }

    /** Writes data, and neither reads the greeting nor closes the socket. */
    private static String upload(String host, int bytes) throws IOException {
        var socket = new Socket(host, PORT);
        openSockets.add(socket);
        socket.getOutputStream().write(new byte[bytes]);
        return "written";
    }

    /** Leaves a thread blocked in a read, which must not notice that the JVM exits. */
    private static String readForever(String host) throws IOException {
        try (var server = new ServerSocket(0, 1, InetAddress.getLocalHost())) {
            var socket = new Socket(host, server.getLocalPort());
            openSockets.add(server.accept());
            Thread.ofPlatform().daemon().start(() -> {
                try {
                    System.out.println("woke up with " + socket.getInputStream().read());
                } catch (IOException e) {
                    System.out.println("woke up with " + e);
                }
            });
        }
        return "reading";
    }

    private static String isolation() {
        System.setProperty("java.util.logging.manager", OwnLogManager.class.getName());
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        return "logging=" + LogManager.getLogManager().getClass().getSimpleName()
                + " native=" + Puppet.class.getModule().isNativeAccessEnabled()
                + " open=" + Object.class.getModule().isOpen("java.lang", Puppet.class.getModule())
                + " slf4j=" + loader.getResource("org/slf4j/Logger.class")
                + " threads=" + Thread.activeCount();
    }
}
