package io.dunlin.interop.lifecycle;

import io.dunlin.agent.AgentCaller;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** A program under the agent that calls the example server {@code orders}, and prints what {@link AgentCaller} reports. */
final class CallerProbe {
    private CallerProbe() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://orders:8080/")).build();
        HttpResponse<String> response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        System.out.println(
                "response: " + response.statusCode() + " " + response.body().strip());
        InetAddress self = InetAddress.getLocalHost();
        try (var socket = new Socket(InetAddress.getAllByName("orders")[0], 8080)) {
            AgentCaller peer = AgentCaller.of(socket).orElseThrow();
            System.out.println(
                    "peer: " + peer.endpoint() + " " + peer.node() + " " + peer.network() + " " + peer.services()
                            + " " + peer.labels() + " " + peer.addresses().contains(socket.getInetAddress()) + " "
                            + peer.isEncrypted());
            System.out.println(
                    "through the host: " + AgentCaller.of(InetAddress.getLoopbackAddress(), socket.getInetAddress()));
        }
        try (var listener = new ServerSocket(0, 1, self);
                var client = new Socket()) {
            client.connect(listener.getLocalSocketAddress());
            try (Socket accepted = listener.accept()) {
                System.out.println(
                        "itself: " + AgentCaller.of(accepted).orElseThrow().endpoint());
            }
        }
        try (var unconnected = new Socket()) {
            System.out.println("unconnected: " + AgentCaller.of(unconnected));
        }
    }
}
