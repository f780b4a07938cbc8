package io.dunlin.gossip;

import io.dunlin.gossip.transport.internal.Transport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A transport that drops a fraction of the packets in each direction. */
record LossyTransport(Transport delegate, double loss, RandomGenerator random) implements Transport {
    @Override
    public InetSocketAddress start(Receiver receiver) throws IOException {
        return delegate.start(new Receiver() {
            @Override
            public void packet(InetSocketAddress from, byte[] packet) {
                if (random.nextDouble() >= loss) {
                    receiver.packet(from, packet);
                }
            }

            @Override
            public byte @Nullable [] call(InetSocketAddress from, byte[] message) {
                return receiver.call(from, message);
            }

            @Override
            public Framer newFramer() {
                return receiver.newFramer();
            }
        });
    }

    @Override
    public void send(InetSocketAddress to, byte[] packet) {
        if (random.nextDouble() >= loss) {
            delegate.send(to, packet);
        }
    }

    @Override
    public void call(
            InetSocketAddress to, byte[] request, boolean wantsReply, long timeoutNanos, Consumer<CallResult> done) {
        delegate.call(to, request, wantsReply, timeoutNanos, done);
    }

    @Override
    public void close() {
        delegate.close();
    }
}
