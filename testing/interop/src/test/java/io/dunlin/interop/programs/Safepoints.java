package io.dunlin.interop.programs;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Runs {@code serve}, {@code call} or {@code fail AGENT_JAR}, while a thread forces thousands of safepoints a second. */
public final class Safepoints {
    private static final int PORT = 7000;

    private Safepoints() {}

    public static void main(String[] arguments) throws Exception {
        var forcer = new Thread(() -> {
            for (long i = 0; !Thread.getAllStackTraces().isEmpty(); i++) {
                if (i % 1000 == 0) {
                    System.gc();
                }
                LockSupport.parkNanos(100_000);
            }
        });
        forcer.setDaemon(true);
        forcer.start();
        switch (arguments[0]) {
            case "serve" -> serve();
            case "call" -> call();
            default -> fail(arguments[1]);
        }
        System.in.readAllBytes();
    }

    private static void serve() throws IOException {
        try (var listener = new ServerSocket(PORT)) {
            System.out.println("listening");
            try (Socket client = listener.accept()) {
                client.setTcpNoDelay(true);
                client.getInputStream().transferTo(client.getOutputStream());
            }
        }
    }

    /** Small messages need a wake-up each, and large ones use GSO and GRO. */
    @SuppressWarnings("AddressSelection") // The server has one address.
    private static void call() throws IOException {
        var random = new SplittableRandom(1);
        int intact = 0;
        try (var socket = new Socket("server", PORT)) {
            socket.setTcpNoDelay(true);
            for (int i = 0; i < 10_000; i++) {
                var message = new byte[i % 4 == 0 ? 60_000 : 64];
                random.nextBytes(message);
                socket.getOutputStream().write(message);
                intact += Arrays.equals(message, socket.getInputStream().readNBytes(message.length)) ? 1 : 0;
            }
        }
        System.out.println("intact: " + intact);
    }

    /** Reads from an invalid descriptor with the agent's classes for Java 17, and counts the results. */
    private static void fail(String agent) throws IOException, ReflectiveOperationException {
        try (var jar = new ZipFile(agent)) {
            var loader = new Java17Classes(jar);
            Class<?> stateType = loader.loadClass("io.dunlin.vxlan.io.linux.internal.CallState");
            Constructor<?> newState = stateType.getDeclaredConstructor();
            Method read = loader.loadClass("io.dunlin.vxlan.io.linux.internal.FileCalls")
                    .getDeclaredMethod("read", stateType, int.class, long.class, int.class);
            newState.setAccessible(true);
            read.setAccessible(true);
            Object state = newState.newInstance();
            Map<Integer, Integer> results = new TreeMap<>();
            for (int i = 0; i < 5_000_000; i++) {
                results.merge((Integer) read.invoke(null, state, -1, 0L, 0), 1, Integer::sum);
            }
            System.out.println("results: " + results);
        }
    }

    private static final class Java17Classes extends ClassLoader {
        private final ZipFile jar;

        Java17Classes(ZipFile jar) {
            super(getPlatformClassLoader());
            this.jar = jar;
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            String file = name.replace('.', '/') + ".class.data";
            ZipEntry copy = jar.getEntry("META-INF/dunlin-agent/17/" + file);
            try (var in = jar.getInputStream(copy != null ? copy : jar.getEntry("META-INF/dunlin-agent/" + file))) {
                byte[] bytes = in.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }
}
