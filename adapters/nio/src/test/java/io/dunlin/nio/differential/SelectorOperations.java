package io.dunlin.nio.differential;

import static java.nio.channels.SelectionKey.OP_ACCEPT;
import static java.nio.channels.SelectionKey.OP_CONNECT;
import static java.nio.channels.SelectionKey.OP_READ;
import static java.nio.channels.SelectionKey.OP_WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.Pipe;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.Callable;

/** Operates two selectors and their keys. Besides TCP channels they hold a pipe and a datagram channel of the JDK. */
final class SelectorOperations implements AutoCloseable {
    private static final List<Integer> INTERESTS =
            List.of(0, OP_READ, OP_WRITE, OP_READ | OP_WRITE, OP_CONNECT, OP_ACCEPT, OP_CONNECT | OP_READ);

    /** What the scenario knows about its TCP channels. */
    interface Model {
        /** Returns whether the connection of a channel may have ended or been refused. */
        boolean mayHangUp(SelectableChannel channel);

        /** Waits for everything that is in transit to a registered channel. */
        void awaitArrivals();
    }

    private final Dice dice;
    private final Transcript transcript;
    private final Model model;
    private final List<Selector> selectors = new ArrayList<>();

    /** All keys, also the canceled ones. The attachment of each is its name. */
    private final List<SelectionKey> keys = new ArrayList<>();

    private final Pipe pipe;
    private final DatagramChannel datagrams = DatagramChannel.open();

    SelectorOperations(Dice dice, Transcript transcript, SelectorProvider provider, Model model) throws IOException {
        this.dice = dice;
        this.transcript = transcript;
        this.model = model;
        selectors.add(provider.openSelector());
        selectors.add(provider.openSelector());
        pipe = provider.openPipe();
        pipe.source().configureBlocking(false);
        pipe.sink().configureBlocking(false);
        datagrams.configureBlocking(false);
    }

    private int anySelector() {
        return dice.oneIn(4) ? 1 : 0;
    }

    void register(String name, SelectableChannel channel) {
        int index = anySelector();
        int interests = dice.oneIn(2) ? channel.validOps() : dice.any(INTERESTS);
        Selector selector = selectors.get(index);
        transcript.call(name + " register " + interests + " with selector" + index, () -> {
            SelectionKey key = channel.register(selector, interests, name);
            boolean isNew = !keys.contains(key);
            if (isNew) {
                keys.add(key);
            }
            return List.of(
                    isNew,
                    key.channel().equals(channel),
                    key.selector().equals(selector),
                    key.equals(channel.keyFor(selector)));
        });
    }

    /** Sets the interest sets of a channel to all of its operations. */
    void watch(SelectableChannel channel) {
        for (SelectionKey key : keys) {
            if (key.isValid() && key.channel().equals(channel)) {
                key.interestOps(channel.validOps());
            }
        }
    }

    /**
     * Avoids the cases in which the JDK's selector reports more than the readiness of a channel; see
     * docs/reference/sockets.md. Most come from a hang-up, after which the JDK replaces the ready set with the interest set.
     */
    private void dropIgnoredInterests() {
        for (SelectionKey key : keys) {
            if (!key.isValid()) {
                continue;
            }
            boolean mayHangUp = model.mayHangUp(key.channel());
            key.interestOpsAnd(~ignoredOperations(key, mayHangUp));
            boolean isPending = key.channel() instanceof SocketChannel stream && stream.isConnectionPending();
            if ((mayHangUp || isPending) && (key.readyOps() & ~key.interestOps()) != 0) {
                key.selector().selectedKeys().remove(key);
            }
        }
    }

    private static int ignoredOperations(SelectionKey key, boolean mayHangUp) {
        // Linux signals a hang-up for a socket that neither listens nor connects.
        if (key.channel() instanceof ServerSocketChannel listener) {
            return listener.socket().isBound() ? 0 : OP_ACCEPT;
        }
        if (key.channel() instanceof SocketChannel stream && !stream.isConnected()) {
            return stream.isConnectionPending() ? 0 : stream.validOps();
        }
        // Without OP_WRITE, the JDK takes a writable socket for an event of OP_CONNECT, and empties the ready set.
        return mayHangUp || (key.interestOps() & OP_WRITE) == 0 ? OP_CONNECT : 0;
    }

    /** Makes the result of the next selection independent of timing. */
    private void settle() {
        dropIgnoredInterests();
        model.awaitArrivals();
    }

    /** Lets the selectors deregister a closed channel. Until then the JDK keeps its socket open. */
    void deregister(String name, SelectableChannel closed) throws IOException {
        if (closed.isRegistered()) {
            dropIgnoredInterests();
            for (Selector selector : selectors) {
                selector.selectNow(_ -> {});
            }
            // Whether those selections saw the effect on the peer was a matter of timing, so the ready sets are
            // renewed.
            settle();
            for (Selector selector : selectors) {
                selector.selectNow(_ -> {});
            }
            for (int index = 0; index < selectors.size(); index++) {
                select(index, "selectNow", selectors.get(index)::selectNow);
            }
        }
        transcript.call(name + " isRegistered", closed::isRegistered);
    }

    void step() throws IOException {
        int choice = dice.below(20);
        if (choice < 3) {
            stepOfJdkChannels();
        } else if (choice < 8 && !keys.isEmpty()) {
            step(dice.oneIn(3) ? dice.any(keys) : dice.recent(keys));
        } else if (choice < 18) {
            select(anySelector());
        } else {
            stepOfSelector(anySelector());
        }
    }

    private void stepOfJdkChannels() {
        switch (dice.below(6)) {
            case 0, 1 -> register("source", pipe.source());
            case 2 -> register("sink", pipe.sink());
            case 3 -> register("datagrams", datagrams);
            case 4 -> transcript.call("sink write", () -> pipe.sink().write(ByteBuffer.allocate(1)));
            default -> transcript.call("source read", () -> pipe.source().read(ByteBuffer.allocate(100)));
        }
    }

    private void step(SelectionKey key) {
        String name = "key of " + key.attachment();
        int interests = dice.any(INTERESTS);
        switch (dice.below(7)) {
            case 0, 1 ->
                transcript.call(
                        name + " interestOps " + interests,
                        () -> key.interestOps(interests).interestOps());
            case 2 -> transcript.call(name + " interestOpsOr " + interests, () -> key.interestOpsOr(interests));
            case 3 -> transcript.call(name + " interestOpsAnd " + interests, () -> key.interestOpsAnd(interests));
            case 4 -> transcript.run(name + " cancel", key::cancel);
            case 5 ->
                transcript.call(name + " readyOps", () -> {
                    int ready = key.readyOps();
                    return key.selector().selectedKeys().contains(key) ? ready : "not selected";
                });
            default ->
                transcript.call(
                        name + " remove", () -> key.selector().selectedKeys().remove(key));
        }
        transcript.call(
                name + " state", () -> List.of(key.isValid(), key.channel().isRegistered()));
    }

    private void select(int index) {
        Selector selector = selectors.get(index);
        if (dice.oneIn(2)) {
            transcript.run(
                    "selector" + index + " clear", () -> selector.selectedKeys().clear());
        }
        var consumed = new TreeSet<String>();
        switch (dice.below(8)) {
            case 0, 1 -> select(index, "selectNow", selector::selectNow);
            case 2 -> select(index, "select(1)", () -> selector.select(1));
            case 3 -> select(index, "wakeup, select", () -> selector.wakeup().select());
            case 4 ->
                select(
                        index,
                        "selectNow(action)",
                        () -> selector.selectNow(key -> consumed.add(describe(key))) + " " + consumed);
            case 5 ->
                select(
                        index,
                        "select(action, 1)",
                        () -> selector.select(key -> consumed.add(describe(key)), 1) + " " + consumed);
            case 6 ->
                // A ready channel ends the wait even if its key is already selected.
                select(index, "select if ready", () -> selector.selectNow(_ -> {}) == 0 ? "idle" : selector.select());
            default -> {
                settle();
                transcript.callInterrupted("selector" + index + " select", dice.oneIn(2), selector::select);
            }
        }
    }

    private void select(int index, String variant, Callable<?> selection) {
        Selector selector = selectors.get(index);
        settle();
        transcript.call(
                "selector" + index + " " + variant,
                () -> selection.call() + " " + describe(selector.selectedKeys()) + " of "
                        + selector.keys().size());
    }

    private static String describe(SelectionKey key) {
        return key.attachment() + "=" + (key.isValid() ? key.readyOps() : "canceled");
    }

    private static List<String> describe(Collection<SelectionKey> selected) {
        return selected.stream().map(SelectorOperations::describe).sorted().toList();
    }

    private void stepOfSelector(int index) throws IOException {
        Selector selector = selectors.get(index);
        String name = "selector" + index;
        switch (dice.below(7)) {
            case 0 -> transcript.call(name + " select(-1)", () -> selector.select(-1));
            case 1 ->
                transcript.call(
                        name + " add a selected key",
                        () -> !keys.isEmpty() && selector.selectedKeys().add(keys.getLast()));
            case 2 ->
                transcript.call(name + " remove the keys", () -> selector.keys().removeAll(keys));
            case 3 -> {
                transcript.run(name + " close", selector::close);
                transcript.call(name + " selectNow", selector::selectNow);
                transcript.call(name + " keys", selector::keys);
                transcript.call(name + " wakeup", () -> selector.wakeup().isOpen());
                register("source", pipe.source());
                selectors.set(index, selector.provider().openSelector());
            }
            default -> disturbIdleSelector(selector.provider());
        }
    }

    @SuppressWarnings("try") // Closing the selector is one of the disturbances.
    private void disturbIdleSelector(SelectorProvider provider) throws IOException {
        try (Selector idle = provider.openSelector()) {
            // This wakeup is consumed, so it must not end the next wait.
            transcript.call("idle selector wakeup, selectNow", idle.wakeup()::selectNow);
            int choice = dice.below(3);
            Transcript.Disturbance disturbance = switch (choice) {
                case 0 -> _ -> idle.wakeup();
                case 1 -> Thread::interrupt;
                default -> _ -> idle.close();
            };
            transcript.callOnThread(
                    "idle selector select, disturbance " + choice, dice.oneIn(2), idle::select, disturbance);
        }
    }

    @Override
    public void close() throws IOException {
        for (Selector selector : selectors) {
            selector.close();
        }
        pipe.source().close();
        pipe.sink().close();
        datagrams.close();
    }
}
