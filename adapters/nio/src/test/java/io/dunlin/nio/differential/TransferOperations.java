package io.dunlin.nio.differential;

import static io.dunlin.nio.differential.End.LONG_MILLIS;
import static java.nio.channels.SelectionKey.OP_READ;
import static java.nio.channels.SelectionKey.OP_WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.zip.CRC32;

/** Reads and writes with every kind of buffer. A write returns only when its data has arrived at the peer. */
record TransferOperations(Dice dice, Transcript transcript) {
    /** The maximum number of unread bytes. It fits any receive window, so no write is partial. */
    private static final int MAX_UNREAD = 20_000;

    private static final List<Integer> SIZES = List.of(0, 1, 100, 3000);
    private static final int MAX_BUFFERS = 3;
    private static final int MARGIN = 3;
    private static final long POLL_NANOS = 50_000;

    /** Returns a buffer of random bytes whose content starts neither at position 0 nor at the start of its memory. */
    private ByteBuffer buffer(int size) {
        var bytes = new byte[size + 3 * MARGIN];
        dice.random().nextBytes(bytes);
        ByteBuffer whole = dice.oneIn(2)
                ? ByteBuffer.wrap(bytes)
                : ByteBuffer.allocateDirect(bytes.length).put(bytes);
        return whole.position(MARGIN).slice().position(MARGIN).limit(MARGIN + size);
    }

    private ByteBuffer[] buffers(List<Integer> sizes, boolean mayBeReadOnly) {
        var buffers = new ByteBuffer[1 + dice.below(MAX_BUFFERS)];
        for (int i = 0; i < buffers.length; i++) {
            ByteBuffer buffer = buffer(dice.any(sizes));
            buffers[i] = mayBeReadOnly && dice.oneIn(3) ? buffer.asReadOnlyBuffer() : buffer;
        }
        return buffers;
    }

    private static int remaining(ByteBuffer[] buffers) {
        return Arrays.stream(buffers).mapToInt(ByteBuffer::remaining).sum();
    }

    /** Describes the position, the limit and all bytes of each buffer, also those outside the two. */
    private static List<String> describe(ByteBuffer[] buffers) {
        return Arrays.stream(buffers)
                .map(buffer -> (buffer.isDirect() ? "direct " : "heap ") + (buffer.isReadOnly() ? "read-only " : "")
                        + buffer.position() + "/" + buffer.limit() + " #"
                        + buffer.duplicate().clear().hashCode())
                .toList();
    }

    private void call(String operation, Callable<?> code) {
        call(operation, true, code);
    }

    private void call(String operation, boolean mayInterrupt, Callable<?> code) {
        if (mayInterrupt && dice.oneIn(25)) {
            transcript.callInterrupted(operation, dice.oneIn(2), code);
        } else {
            transcript.call(operation, code);
        }
    }

    // ------------------------------------------------------------------ writing

    void write(End end) throws IOException {
        End peer = end.peer;
        SocketChannel channel = end.channel();
        // A write after shutdownOutput also consumes the report of a reset.
        end.hasFailedToWrite |= peer != null && peer.isClosed && end.isConnected();
        boolean canSend = peer != null && end.isConnected() && !end.isOutputShutdown;
        if (peer != null && canSend) {
            if (peer.isClosed) {

                transcript.call(end.name + " write until it fails", () -> writeUntilFailure(channel));
                return;
            }
            // The arrival of the data could not be observed.
            if (!peer.isConnected() || peer.isInputShutdown || peer.unread > MAX_UNREAD / 2) {
                return;
            }
            if (!channel.isBlocking() && peer.unread == 0 && dice.oneIn(40)) {
                transcript.call(end.name + " fill the buffers", () -> fillAndDrain(channel, peer.channel()));
                return;
            }
        }
        ByteBuffer[] buffers = buffers(SIZES, true);
        int before = remaining(buffers);
        String operation = end.name + " write " + describe(buffers);
        switch (dice.below(8)) {
            case 0, 1, 2 -> call(operation + " first", () -> channel.write(buffers[0]));
            case 3, 4 -> call(operation + " all", () -> channel.write(buffers));
            case 5 -> call(operation + " second and third", () -> channel.write(buffers, 1, 2));
            default ->
                call(operation + " stream", () -> {
                    var bytes = new byte[buffers[0].remaining()];
                    buffers[0].duplicate().get(bytes);
                    channel.socket().getOutputStream().write(bytes);
                    return buffers[0].position(buffers[0].limit()).position();
                });
        }
        transcript.call("buffers", () -> describe(buffers));
        if (peer != null && remaining(buffers) < before) {
            peer.unread += before - remaining(buffers);
            awaitArrival(peer);
        }
    }

    private static void awaitArrival(End end) throws IOException {
        long start = System.nanoTime();
        while (end.channel().socket().getInputStream().available() != end.unread) {
            requireTimeLeft(start, end.unread + " bytes do not arrive at " + end.name);
        }
    }

    private static void requireTimeLeft(long start, String problem) {
        if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start) > LONG_MILLIS) {
            throw new AssertionError(problem);
        }
        LockSupport.parkNanos(POLL_NANOS);
    }

    /** How many writes succeed before the reset arrives, and the error that reports it, are a matter of timing. */
    private static String writeUntilFailure(SocketChannel channel) throws ClosedChannelException {
        long start = System.nanoTime();
        try {
            while (true) {
                channel.write(ByteBuffer.allocate(1));
                requireTimeLeft(start, "writes to a closed peer do not fail");
            }
        } catch (ClosedChannelException e) {
            throw e;
        } catch (IOException e) {
            return "IOException, open " + channel.isOpen();
        }
    }

    /** Writes until nothing fits, and returns whether the peer reads the same bytes. Their number is not compared. */
    private boolean fillAndDrain(SocketChannel writer, SocketChannel reader) throws IOException {
        ByteBuffer data = buffer(100_003);
        var sent = new CRC32();
        long inTransit = 0;
        for (int count = 1; count > 0; inTransit += count) {
            ByteBuffer source = data.duplicate();
            count = writer.write(source);
            sent.update(source.flip().position(data.position()));
        }
        var received = new CRC32();
        while (inTransit > 0) {
            int count = reader.read(data.clear());
            if (count < 0) {
                return false;
            }
            if (count == 0) {
                End.awaitReady(reader, OP_READ);
            }
            inTransit -= count;
            received.update(data.flip());
        }
        End.awaitReady(writer, OP_WRITE);
        return sent.getValue() == received.getValue();
    }

    // ------------------------------------------------------------------ reading

    void read(End end) {
        End peer = end.peer;
        SocketChannel channel = end.channel();
        if (end.hasFailedToWrite) {
            return; // Linux reports a reset only once; see docs/reference/sockets.md.
        }
        if (peer != null && end.isConnected()) {
            if (end.becomesReadable()) {
                End.awaitReady(channel, OP_READ);
            } else if (channel.isBlocking()) {
                readFromSilentPeer(end, peer);
                return;
            }
        }
        // Which of two errors a read reports, and whether an empty read reports one, is not compared.
        boolean mayBeReset = peer != null && peer.isClosed;
        boolean mayBeReadOnly = !mayBeReset && dice.oneIn(8);
        ByteBuffer[] buffers = buffers(mayBeReset ? SIZES.subList(1, SIZES.size()) : SIZES, mayBeReadOnly);
        int before = remaining(buffers);
        String operation = end.name + " read " + describe(buffers);
        switch (dice.below(8)) {
            case 0, 1, 2 -> call(operation + " first", !mayBeReadOnly, () -> channel.read(buffers[0]));
            case 3, 4 -> call(operation + " all", !mayBeReadOnly, () -> channel.read(buffers));
            case 5 -> call(operation + " second and third", !mayBeReadOnly, () -> channel.read(buffers, 1, 2));
            default ->
                call(end.name + " read stream", () -> {
                    var bytes = new byte[100];
                    channel.socket().setSoTimeout(dice.oneIn(2) ? 0 : LONG_MILLIS);
                    int count = channel.socket().getInputStream().read(bytes, 1, 50);
                    end.unread -= Math.max(0, count);
                    return count + " #" + Arrays.hashCode(bytes);
                });
        }
        transcript.call("buffers", () -> describe(buffers));
        end.unread -= before - remaining(buffers);
    }

    private void readFromSilentPeer(End end, End peer) {
        SocketChannel channel = end.channel();
        int choice = dice.below(8);
        if (choice > 3 || (choice == 3 && !peer.isConnected())) {
            transcript.call(end.name + " read with a timeout", () -> {
                channel.socket().setSoTimeout(1);
                return channel.socket().getInputStream().read();
            });
            return;
        }
        Transcript.Disturbance disturbance = switch (choice) {
            case 0 -> Thread::interrupt;
            case 1 -> _ -> channel.close();
            case 2 -> _ -> channel.shutdownInput();
            default -> _ -> peer.channel().write(ByteBuffer.allocate(1));
        };
        end.isInputShutdown = choice == 2;
        transcript.callOnThread(
                end.name + " blocked read, disturbance " + choice,
                dice.oneIn(2),
                () -> channel.read(ByteBuffer.allocate(10)),
                disturbance);
    }
}
