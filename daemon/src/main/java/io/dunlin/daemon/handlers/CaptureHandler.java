package io.dunlin.daemon.handlers;

import io.dunlin.common.threads.BlockingThreads;
import io.dunlin.daemon.api.Response;
import io.dunlin.daemon.api.reply.CaptureReply;
import io.dunlin.daemon.api.request.CaptureRequests.CapturePackets;
import io.dunlin.daemon.handlers.plane.LocalNetworks;
import io.dunlin.node.CaptureOptions;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PacketCapture;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Streams a packet capture to a client of the control API. */
record CaptureHandler(OverlayNode node, LocalNetworks networks) {
    private static final String PCAPNG = "application/x-pcapng";

    /** Large enough for all that one read of the capture returns. */
    private static final int BUFFER_BYTES = 256 << 10;

    Response capture(CapturePackets request) {
        CaptureOptions options = options(request);
        String name = networks.resolve(request.network());
        OverlayNetwork network = node.networks().stream()
                .filter(each -> each.spec().name().equals(name))
                .findFirst()
                .orElseThrow(() -> new BadInput("the node is not attached to network \"" + OneLine.of(name)
                        + "\": capture on a node that has one of its endpoints"));
        PacketCapture capture = network.capture(options);
        return client -> send(capture, client);
    }

    private static CaptureOptions options(CapturePackets request) {
        CaptureOptions options = CaptureOptions.DEFAULT;
        for (String endpoint : request.endpoints()) {
            options = options.endpoint(endpoint);
        }
        Integer snapLength = request.snapLength();
        options = snapLength == null ? options : options.snapLength(snapLength);
        Long count = request.count();
        return count == null ? options : options.maxPackets(count);
    }

    private static void send(PacketCapture capture, Response.Client client) throws IOException {
        try (capture) {
            // A client that only half-closes the connection still receives the buffered packets and the totals.
            Thread watcher = BlockingThreads.builder().start(() -> {
                client.awaitDisconnect();
                capture.stop();
            });
            try {
                stream(capture, client);
            } finally {
                watcher.interrupt();
            }
        }
    }

    private static void stream(PacketCapture capture, Response.Client client) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        for (int length = capture.read(buffer); length >= 0; length = capture.read(buffer)) {
            // A client may pause for any time, as a pager does. Meanwhile, the capture drops packets.
            client.sendBytes(PCAPNG, ByteBuffer.wrap(buffer, 0, length));
        }
        capture.close(); // This precedes the totals, so that the client can start another capture at once.
        client.send(CaptureReply.ofTotals(capture.packets(), capture.dropped()));
    }
}
