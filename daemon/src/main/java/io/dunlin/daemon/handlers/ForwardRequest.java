package io.dunlin.daemon.handlers;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.daemon.forward.Forwarding;
import io.dunlin.daemon.forward.ForwardingSpec;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.reconcile.Participation;
import io.dunlin.vxlan.io.linux.NetworkNamespace;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Leads connections to a port of the host on to a workload, for as long as the client stays. A line says where it listens, and one each what did not get through.
 *
 * <p>Without {@code "listen"} it listens at a Unix domain socket that only the node's user gets at, and without {@code "to"} it is a SOCKS proxy.
 */
public final class ForwardRequest implements Request {
    private static final int MOST_LINES = 64;

    private final KeptReplies replies;
    private final Participation participation;
    private final AtomicInteger number = new AtomicInteger();

    public ForwardRequest(KeptReplies replies, Participation participation) {
        this.replies = replies;
        this.participation = participation;
    }

    @Override
    public String name() {
        return "forward";
    }

    @Override
    public String form() {
        return "{\"ask\":\"forward\",\"listen\":ADDRESS:PORT,\"to\":NAME:PORT}";
    }

    @Override
    public boolean isStream() {
        return true;
    }

    @Override
    public Answer answer(JsonNode request) throws IOException {
        var fields = new RequestFields(request, "ask", "network", "listen", "to", "udp");
        var wanted = ForwardingSpec.parse(fields.text("listen"), fields.text("to"), fields.yesOrNo("udp"));
        String network = replies.network(fields);
        String name = "forward-" + number.incrementAndGet();
        attach(network, name);
        var lines = new ArrayBlockingQueue<String>(MOST_LINES);
        try {
            Endpoint endpoint = endpoint(network, name);
            Forwarding begun = NetworkNamespace.ofProgram().call(() -> wanted.open(endpoint, lines::offer));
            return client -> serve(client, begun, lines, network, name);
        } catch (IOException | RuntimeException e) {
            detach(network, name);
            throw e;
        }
    }

    private void attach(String network, String name) throws IOException {
        replies.kept()
                .ask(
                        wanted -> participation
                                .joined(wanted, network)
                                .attach(network, EndpointSpec.named(name).sockets()),
                        wanted -> participation.left(wanted.detach(network, name), network));
    }

    private Endpoint endpoint(String network, String name) {
        return replies.kept().network(network).stream()
                .map(OverlayNetwork::endpoints)
                .flatMap(List::stream)
                .filter(each -> each.spec().name().equals(name))
                .findFirst()
                .orElseThrow(() -> new BadInput("there is no address for it in network \"" + network + "\": "
                        + replies.endpoints(network, name)
                                .endpoints()
                                .getFirst()
                                .waitsFor()));
    }

    private void detach(String network, String name) {
        var _ = replies.kept().change(wanted -> participation.left(wanted.detach(network, name), network));
    }

    private void serve(Client client, Forwarding begun, BlockingQueue<String> lines, String network, String name)
            throws IOException {
        var server = Thread.currentThread();
        Thread watch = Thread.ofVirtual().start(() -> {
            client.awaitItsEnd();
            server.interrupt();
        });
        try (begun) {
            client.send(Map.of("listens", begun.text(), "network", network));
            while (true) {
                client.send(Map.of("line", lines.take()));
            }
        } catch (InterruptedException e) {
            // as it should end
        } finally {
            watch.interrupt();
            detach(network, name);
        }
    }
}
