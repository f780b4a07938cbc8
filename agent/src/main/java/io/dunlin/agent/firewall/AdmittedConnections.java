package io.dunlin.agent.firewall;

import io.dunlin.nio.routing.HostFirewall.Shutdown;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.BiPredicate;

/**
 * The connections that a program has accepted from the host's networks, so that a change of the rules can end them. An
 * entry lasts until its connection is garbage collected. Thread-safe.
 */
final class AdmittedConnections {
    private record Client(int port, InetAddress address, Shutdown<Object> shutdown) {}

    /** Guarded by this. */
    private final Map<Object, Client> clients = new WeakHashMap<>();

    @SuppressWarnings("unchecked") // The function is applied only to this connection.
    synchronized <T> void add(int port, InetAddress client, T connection, Shutdown<T> shutdown) {
        clients.put(connection, new Client(port, client, (Shutdown<Object>) shutdown));
    }

    synchronized void remove(Object connection) {
        clients.remove(connection);
    }

    /** Shuts down the connections whose local port and client fail the test. */
    void retain(BiPredicate<Integer, InetAddress> isAllowed) {
        var refused = new ArrayList<Map.Entry<Object, Client>>();
        synchronized (this) {
            clients.forEach((connection, client) -> {
                if (!isAllowed.test(client.port(), client.address())) {
                    refused.add(Map.entry(connection, client));
                }
            });
            refused.forEach(each -> clients.remove(each.getKey()));
        }
        for (Map.Entry<Object, Client> each : refused) {
            try {
                each.getValue().shutdown().apply(each.getKey());
            } catch (IOException _) {
                // A shutdown fails only if the program or its client has already ended the connection.
            }
        }
    }
}
