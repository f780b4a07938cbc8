package io.dunlin.node.state.addresses;

import io.dunlin.node.state.addresses.AddressMessage.Hello;
import org.jspecify.annotations.Nullable;

/**
 * Makes a host join a cluster, without which it allocates nothing. An answer from a joined host suffices. Otherwise the hosts
 * found one, once all of them have listened for three seconds and reached all their seeds. Only a host without seeds, or the
 * first of its own list, founds without that, after {@code patience}. Not thread-safe.
 */
final class Founding {
    private final Context context;
    private final Runnable onChanged;
    private final RunningClock.Alarm alarm;
    private @Nullable Round<Hello> round;
    private boolean isAlone;

    /** Creates the state machine, which calls {@code onChanged} when the host has joined, or has adopted an earlier founding. */
    Founding(Context context, Runnable onChanged) {
        this.context = context;
        this.onChanged = onChanged;
        this.alarm = context.clock().new Alarm(this::step);
    }

    /** Returns whether this host has founded the cluster while a seed was silent, so that another may exist. */
    boolean isAlone() {
        return isAlone;
    }

    Hello hello() {
        AddressCluster cluster = context.cluster();
        long now = context.now();
        return new Hello(context.messenger().founding() == 0
                && now >= context.times().listen()
                && cluster.silentSeeds().isEmpty()
                && (cluster.hasRowsOfAll() || now >= context.times().minute()));
    }

    /** Looks at any message from a host. */
    void onMessage(AddressMessage message) {
        long own = context.messenger().founding();
        boolean isAnswer = round != null && message.body() instanceof Hello hello && round.accept(message, hello);
        if (message.founding() != 0 && (own == 0 ? isAnswer : message.founding() < own)) {
            isAlone = false;
            join(message.founding());
        } else if (isAnswer) {
            step();
        }
    }

    void step() {
        if (!context.messenger().isHost() || context.messenger().founding() != 0) {
            return;
        }
        long now = context.now();
        round = round == null ? new Round<>(context, _ -> true) : round;
        if (!round.isComplete()) {
            alarm.setFor(round.ask(this::hello));
        } else if (mayFound(round)) {
            isAlone = !context.cluster().silentSeeds().isEmpty();
            join(context.clock().wallMillis());
        } else {
            round = null;
            alarm.setIn(context.times().listen() / (now < context.times().minute() ? 12 : 3));
        }
    }

    private boolean mayFound(Round<Hello> complete) {
        AddressTimes times = context.times();
        boolean isPrivileged = context.cluster().isFirstSeed() && complete.startedAt() >= times.patience();
        boolean areAllReady = hello().isReady() && complete.answers().stream().allMatch(Hello::isReady);
        // A listed host that is missing may have joined a cluster.
        return (isPrivileged || areAllReady)
                && complete.absent().stream().allMatch(peer -> peer.silence() >= times.takeover());
    }

    private void join(long founding) {
        round = null;
        context.messenger().setFounding(founding);
        onChanged.run();
    }
}
