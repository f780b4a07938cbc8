package io.dunlin.interop.lifecycle;

import com.sun.net.httpserver.HttpServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** A server whose probe answers with the status on its standard input. It occupies the common pool and its only carrier. */
public final class ProbedServer {
    private ProbedServer() {}

    /** Takes the address and the port to listen on. */
    public static void main(String[] arguments) throws IOException, ReflectiveOperationException {
        occupySharedThreads();
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try (var exporter = new ServerSocket(0)) {
            System.out.println("exporting on " + exporter.getLocalPort());
            var status = new AtomicInteger(Integer.parseInt(input.readLine()));
            var server = HttpServer.create(new InetSocketAddress(arguments[0], Integer.parseInt(arguments[1])), 0);
            server.createContext("/ready", exchange -> {
                exchange.sendResponseHeaders(status.get(), -1);
                exchange.close();
            });
            server.start();
            input.lines().forEach(line -> status.set(Integer.parseInt(line)));
            server.stop(0);
        }
    }

    private static void occupySharedThreads() {
        for (int i = 0; i < Math.max(2, ForkJoinPool.getCommonPoolParallelism()); i++) {
            ForkJoinPool.commonPool().execute(() -> LockSupport.parkNanos(Long.MAX_VALUE));
        }
        System.setProperty("jdk.virtualThreadScheduler.parallelism", "1");
        System.setProperty("jdk.virtualThreadScheduler.maxPoolSize", "1"); // Printing would add a carrier.
        Runnable spin = () -> {
            System.out.println("a carrier is busy");
            while (!Thread.interrupted()) {
                Thread.onSpinWait();
            }
        };
        for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
            Thread.startVirtualThread(spin);
        }
    }
}
