package io.dunlin.daemon.handlers;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.api.Response;
import io.dunlin.daemon.api.reply.StreamReply;
import io.dunlin.daemon.api.request.EndpointRequests.ForwardPort;
import io.dunlin.daemon.forward.Forwarding;
import io.dunlin.daemon.forward.ForwardingSpec;
import io.dunlin.daemon.handlers.plane.LocalNetworks;
import io.dunlin.node.Endpoint;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.vxlan.io.linux.internal.NetworkNamespace;
import java.io.IOException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/** Forwards a host port to a workload through a temporary endpoint, which exists for as long as the client stays connected. */
final class ForwardHandler {
    /** The maximum number of error messages queued for a slow client. Further messages are dropped. */
    private static final int MAX_QUEUED_FAILURES = 64;

    private final Supervisor supervisor;
    private final LocalNetworks networks;

    /** It starts at random, because other hosts name their temporary endpoints in the same network. */
    private final AtomicInteger endpointNumber =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(1_000_000));

    ForwardHandler(Supervisor supervisor, LocalNetworks networks) {
        this.supervisor = supervisor;
        this.networks = networks;
    }

    Response forward(ForwardPort request) throws IOException {
        var plain = ForwardingSpec.parse(request.listen(), request.to(), request.udp());
        ForwardingSpec spec = request.framed() ? plain.framed() : plain;
        String network = networks.resolve(request.network());
        String name = "forward-" + endpointNumber.incrementAndGet();
        networks.attachTemporary(network, name);
        var failures = new ArrayBlockingQueue<String>(MAX_QUEUED_FAILURES);
        try {
            Endpoint endpoint = networks.findAttached(network, name)
                    .orElseThrow(() -> new BadInput("cannot allocate an address for forwarding in network \"" + network
                            + "\": " + networks.waitsFor(network, name)));
            Forwarding forwarding =
                    NetworkNamespace.ofProgram().call(() -> spec.open(supervisor, endpoint, failures::offer));
            return client -> serve(client, forwarding, failures, network, name);
        } catch (IOException | RuntimeException | Error e) {
            // Nobody else would detach the endpoint.
            networks.detach(network, name);
            throw e;
        }
    }

    private void serve(
            Response.Client client, Forwarding forwarding, BlockingQueue<String> failures, String network, String name)
            throws IOException {
        Thread watcher = null;
        try (forwarding) {
            watcher = client.interruptOnDisconnect();
            client.send(StreamReply.listening(forwarding.listenAddress(), network));
            while (true) {
                client.send(StreamReply.ofLine(failures.take()));
            }
        } catch (InterruptedException e) {
            // The client has disconnected, which is the normal end of forwarding.
        } finally {
            if (watcher != null) {
                watcher.interrupt();
            }
            networks.detach(network, name);
        }
    }
}
