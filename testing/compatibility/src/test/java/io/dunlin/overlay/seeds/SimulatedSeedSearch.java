package io.dunlin.overlay.seeds;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.transport.internal.Transport;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.Message;
import io.dunlin.gossip.wire.internal.StreamCodec;
import io.dunlin.overlay.seeds.MemberQuery.Answer;
import io.dunlin.overlay.seeds.SeedRules.Action;
import io.dunlin.overlay.seeds.SeedRules.Reply;
import io.dunlin.overlay.seeds.SeedRules.Target;
import io.dunlin.overlay.settings.Wording;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/** Applies the real {@link SeedRules} to the answers of simulated hosts, for a JVM that is one of its own seeds. */
public final class SimulatedSeedSearch implements Wording {
    private static final byte[] QUERY = new StreamCodec("", null, false, new SplittableRandom(0))
            .encode(new Message.PushPull(false, List.of(), Bytes.EMPTY));

    private final SeedRules rules = new SeedRules(this, false, false, true);
    private final List<Reply> replies = new ArrayList<>();
    private boolean isOver;

    /** Runs {@code start} when the JVM would join or found its cluster. */
    public void run(Clock clock, Transport transport, InetSocketAddress name, Runnable start) {
        var seed = new HostPort(name.getHostString(), name.getPort());
        long overdue = TimeUnit.MILLISECONDS.toNanos(MemberQuery.OVERDUE_MILLIS);
        transport.resolve(name, addresses -> {
            for (InetSocketAddress address : addresses) {
                var target = new Target(seed, address.getAddress(), false);
                transport.call(address, QUERY, true, overdue, result -> {
                    replies.add(
                            result instanceof Transport.CallResult.Reply
                                    ? new Reply(
                                            target, new Answer.Members(address, address.getAddress(), List.of()), true)
                                    : new Reply(target, new Answer.Unresponsive(), false));
                    Action action = rules.decide(replies, replies.size() == addresses.size(), true, Action.RETRY)
                            .action();
                    if (!isOver && (action == Action.JOIN || action == Action.FOUND)) {
                        isOver = true;
                        clock.execute(start);
                    }
                });
            }
        });
    }

    @Override
    public String option(String name) {
        return name;
    }

    @Override
    public String option(String name, String value) {
        return name + "=" + value;
    }
}
