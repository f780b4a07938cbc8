package io.dunlin.gossip;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A layer that does nothing. */
class NoLayer implements Layer {
    @Override
    public void start(Membership membership) {}

    @Override
    public void message(byte[] data) {}

    @Override
    public void gossip(@Nullable String to, int overhead, int space, Consumer<byte[]> out) {}

    @Override
    public byte[] localState(boolean join, List<Member> to) {
        return new byte[0];
    }

    @Override
    public void remoteState(byte[] state, boolean join, @Nullable InetSocketAddress from) {}

    @Override
    public void joined(Member member) {}

    @Override
    public void updated(Member member) {}

    @Override
    public void departed(Member member) {}
}
