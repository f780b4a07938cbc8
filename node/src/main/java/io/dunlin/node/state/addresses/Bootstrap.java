package io.dunlin.node.state.addresses;

import io.dunlin.node.state.addresses.AddressMessage.Hello;
import org.jspecify.annotations.Nullable;

/**
 * Makes a host join a cluster, without which it allocates nothing. A host joins as soon as a member of the cluster answers it.
 * If no cluster exists, the hosts bootstrap one, once each of them has waited for {@link AddressTimes#bootstrapDelay} and reached
 * all its seeds. Only a host that has no seeds, or is the first of its own seeds, may bootstrap before all are ready, after
 * {@link AddressTimes#responseTimeout}. A cluster is identified by its <em>bootstrap time</em>, and when two meet, the earlier
 * one prevails. Not thread-safe.
 */
final class Bootstrap {
    private final Context context;
    private final Runnable onChanged;
    private final RunningClock.Alarm alarm;
    private @Nullable Round<Hello> round;
    private boolean isAlone;

    /** Creates the state machine, which calls {@code onChanged} when the host has joined, or has moved to an older cluster. */
    Bootstrap(Context context, Runnable onChanged) {
        this.context = context;
        this.onChanged = onChanged;
        this.alarm = context.clock().new Alarm(this::step);
    }

    /** Returns whether this host has bootstrapped its cluster while a seed was silent, so that another cluster may exist. */
    boolean isAlone() {
        return isAlone;
    }

    Hello hello() {
        AddressCluster cluster = context.cluster();
        long now = context.now();
        return new Hello(context.messenger().bootstrapTime() == 0
                && now >= context.times().bootstrapDelay()
                && cluster.silentSeeds().isEmpty()
                && (cluster.hasRowsOfAll() || now >= context.times().discoveryTimeout()));
    }

    /** Joins the cluster of the host that has sent a message, if this host has none or a newer one. */
    void onMessage(AddressMessage message) {
        long own = context.messenger().bootstrapTime();
        boolean isAnswer = round != null && message.body() instanceof Hello hello && round.accept(message, hello);
        if (message.bootstrapTime() != 0 && (own == 0 ? isAnswer : message.bootstrapTime() < own)) {
            isAlone = false;
            join(message.bootstrapTime());
        } else if (isAnswer) {
            step();
        }
    }

    void step() {
        if (!context.messenger().isHost() || context.messenger().bootstrapTime() != 0) {
            return;
        }
        long now = context.now();
        round = round == null ? new Round<>(context, _ -> true) : round;
        if (!round.isComplete()) {
            alarm.setFor(round.ask(this::hello));
        } else if (mayBootstrap(round)) {
            isAlone = !context.cluster().silentSeeds().isEmpty();
            join(context.clock().wallMillis());
        } else {
            round = null;
            alarm.setIn(
                    context.times().bootstrapDelay() / (now < context.times().discoveryTimeout() ? 12 : 3));
        }
    }

    private boolean mayBootstrap(Round<Hello> complete) {
        AddressTimes times = context.times();
        boolean mayActAlone = context.cluster().isFirstSeed() && complete.startedAt() >= times.responseTimeout();
        boolean areAllReady = hello().isReady() && complete.answers().stream().allMatch(Hello::isReady);
        // A listed host that is missing may have joined a cluster.
        return (mayActAlone || areAllReady)
                && complete.absent().stream().allMatch(peer -> peer.silence() >= times.takeoverDelay());
    }

    private void join(long bootstrapTime) {
        round = null;
        context.messenger().setBootstrapTime(bootstrapTime);
        onChanged.run();
    }
}
