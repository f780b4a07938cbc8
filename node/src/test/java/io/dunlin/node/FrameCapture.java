package io.dunlin.node;

import io.dunlin.testkit.NamespaceLab;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.Consumer;

/** Streams the frames that cross the lab's bridge from tcpdump to a consumer. */
final class FrameCapture {
    private static final int FILE_HEADER = 24;
    private static final int FRAME_HEADER = 16;
    private static final int CAPTURED_LENGTH = 8;

    private final Process tcpdump;
    private final Thread reader;

    /**
     * Starts the capture and waits until tcpdump is listening.
     *
     * @param arguments additional tcpdump arguments, in shell syntax
     * @param frames the consumer of the frames, called on a dedicated thread
     */
    FrameCapture(NamespaceLab lab, String arguments, Consumer<byte[]> frames) throws IOException {
        this.tcpdump = lab.start("switch", "bash", "-c", "exec tcpdump -Z root -U -s 0 -i br0 -w - " + arguments);
        var in = new DataInputStream(tcpdump.getInputStream());
        in.readFully(new byte[FILE_HEADER]); // tcpdump writes the header once it is listening
        this.reader = Thread.ofPlatform().name("capture").start(() -> read(in, frames));
    }

    private static void read(DataInputStream in, Consumer<byte[]> frames) {
        var header = ByteBuffer.allocate(FRAME_HEADER).order(ByteOrder.LITTLE_ENDIAN);
        try {
            while (true) {
                in.readFully(header.array());
                var frame = new byte[header.getInt(CAPTURED_LENGTH)];
                in.readFully(frame);
                frames.accept(frame);
            }
        } catch (EOFException e) {
            // tcpdump has exited
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Stops the capture and waits until all captured frames have been consumed. */
    void stop() throws InterruptedException {
        tcpdump.destroy(); // on SIGTERM, tcpdump flushes its buffer and prints its report
        reader.join();
        tcpdump.onExit().join();
    }
}
