package io.dunlin.interop.events;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.net.ssl.SSLServerSocketFactory;

/**
 * Imitates the part of Kubernetes' API server that pods watch. Each line of its input is {@code SERVICE CLUSTER_IP POD
 * ADDRESS}, and makes that strict pod the only one of the Service.
 */
public final class ApiServer {
    static final int PORT = 6443;

    private static final String SERVICE = """
            {"metadata": {"name": "%s", "resourceVersion": "%d"}, \
            "spec": {"clusterIPs": ["%s"], "ports": [{"name": "", "port": 8080}]}}""";

    private final Map<String, Entry> entries = new TreeMap<>();
    private int version;

    private record Entry(String service, String clusterIp, String pod, String address) {}

    private ApiServer() {}

    public static void main(String[] arguments) throws IOException {
        var server = new ApiServer();
        ServerSocket listener = SSLServerSocketFactory.getDefault().createServerSocket(PORT);
        Thread.ofPlatform()
                .daemon()
                .start(() -> new BufferedReader(new InputStreamReader(System.in, UTF_8))
                        .lines()
                        .forEach(server::put));
        while (true) {
            Socket client = listener.accept();
            Thread.ofPlatform().daemon().start(() -> server.serve(client));
        }
    }

    private synchronized void put(String line) {
        String[] words = line.split(" ", -1);
        entries.put(words[0], new Entry(words[0], words[1], words[2], words[3]));
        version++;
        notifyAll();
        System.out.println("listed " + line);
    }

    private void serve(Socket client) {
        try (client) {
            var in = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
            String request = in.lines().takeWhile(line -> !line.isEmpty()).collect(joining("\n"));
            OutputStream out = client.getOutputStream();
            out.write("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n".getBytes(UTF_8));
            boolean isServices = request.contains("/services?");
            if (request.contains("watch=true")) {
                watch(out, isServices);
            } else {
                String items = String.join(",", objectsAfter(0, isServices).objects());
                writeChunk(out, "{\"metadata\": {\"resourceVersion\": \"1\"}, \"items\": [" + items + "]}");
                writeChunk(out, "");
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            System.out.println("a client has left: " + e);
        }
    }

    /** Sends all objects at first, and after each change. */
    private void watch(OutputStream out, boolean isServices) throws IOException, InterruptedException {
        for (Snapshot next = objectsAfter(0, isServices); ; next = objectsAfter(next.version(), isServices)) {
            for (String object : next.objects()) {
                writeChunk(out, "{\"type\": \"MODIFIED\", \"object\": " + object + "}\n");
            }
        }
    }

    private record Snapshot(int version, List<String> objects) {}

    private synchronized Snapshot objectsAfter(int known, boolean isServices) throws InterruptedException {
        while (version <= known) {
            wait();
        }
        var objects = new ArrayList<String>();
        if (isServices) {
            objects.add(SERVICE.formatted("dunlin-permissive", version, "None"));
            objects.add(SERVICE.formatted("dunlin-strict", version, "None"));
        }
        for (Entry entry : entries.values()) {
            if (isServices) {
                objects.add(SERVICE.formatted(entry.service(), version, entry.clusterIp()));
            } else {
                for (String owner : List.of(entry.service(), "dunlin-strict")) {
                    objects.add(slice(owner, entry));
                }
            }
        }
        return new Snapshot(version, objects);
    }

    private String slice(String owner, Entry entry) {
        String name = owner + "-" + entry.service();
        return """
            {"metadata": {"name": "%s", "resourceVersion": "%d", "labels": {"kubernetes.io/service-name": "%s"}}, \
            "ports": [{"name": "", "port": 8080}], \
            "endpoints": [{"addresses": ["%s"], "targetRef": {"uid": "%s", "name": "%s"}}]}""".formatted(name, version, owner, entry.address(), entry.pod(), entry.pod());
    }

    private static void writeChunk(OutputStream out, String text) throws IOException {
        out.write((Integer.toHexString(text.length()) + "\r\n" + text + "\r\n").getBytes(UTF_8));
    }
}
