package io.dunlin.gossip.transport.internal;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.Bytes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A member's transport in a {@link MemoryNetwork}. Confined to the thread of the member's clock. */
final class MemoryTransport implements Transport {
    private final MemoryNetwork network;
    private final Clock clock;
    private final InetSocketAddress address;
    private final Set<Call> calls = new LinkedHashSet<>();
    private @Nullable Receiver receiver;

    MemoryTransport(MemoryNetwork network, Clock clock, InetSocketAddress address) {
        this.network = network;
        this.clock = clock;
        this.address = address;
    }

    InetSocketAddress address() {
        return address;
    }

    @Override
    public InetSocketAddress start(Receiver receiver) throws IOException {
        if (!network.add(this)) {
            throw new IOException(
                    "another member is using " + HostPort.text(address) + ": give each member its own address");
        }
        this.receiver = receiver;
        return address;
    }

    @Override
    public void send(InetSocketAddress to, byte[] packet) {
        MemoryTransport peer = network.find(this, to);
        if (peer != null) {
            peer.clock.execute(() -> peer.deliver(address, packet));
        }
    }

    private void deliver(InetSocketAddress from, byte[] packet) {
        if (receiver != null) {
            receiver.packet(from, packet);
        }
    }

    @Override
    public void call(
            InetSocketAddress to, byte[] request, boolean wantsReply, long timeoutNanos, Consumer<CallResult> done) {
        var call = new Call(done);
        calls.add(call);
        call.timer = clock.schedule(
                timeoutNanos, () -> call.complete(new CallResult.Failed("timed out waiting for a response")));
        MemoryTransport peer = network.find(this, to);
        if (peer != null) {
            peer.clock.execute(() -> {
                byte[] reply = peer.answer(address, request);
                clock.execute(() -> call.complete(result(reply, wantsReply)));
            });
        }
    }

    private byte @Nullable [] answer(InetSocketAddress from, byte[] request) {
        return receiver == null ? null : receiver.call(from, request);
    }

    private static CallResult result(byte @Nullable [] reply, boolean wantsReply) {
        if (!wantsReply) {
            return new CallResult.Sent();
        }
        return reply == null
                ? new CallResult.Failed("closed without a response")
                : new CallResult.Reply(Bytes.wrap(reply));
    }

    /** An in-flight request, whose callback is invoked exactly once. */
    private final class Call {
        private final Consumer<CallResult> done;
        private Clock.@Nullable Timer timer;

        Call(Consumer<CallResult> done) {
            this.done = done;
        }

        void complete(CallResult result) {
            if (calls.remove(this)) {
                if (timer != null) {
                    timer.cancel();
                }
                done.accept(result);
            }
        }
    }

    @Override
    public void close() {
        network.remove(this);
        receiver = null;
        List.copyOf(calls).forEach(call -> call.complete(new CallResult.Failed("closed")));
    }
}
