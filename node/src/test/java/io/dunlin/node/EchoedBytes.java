package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Sends random bytes to an echo server and compares the SHA-256 hashes of both directions. */
final class EchoedBytes {
    private static final int PIECE = 1 << 16;

    private EchoedBytes() {}

    /** Sends the bytes, shuts down the socket's output, and checks that they are echoed unchanged. */
    static void check(Socket socket, long bytes) throws IOException, InterruptedException, ExecutionException {
        Callable<String> sending = () -> send(socket, bytes);
        var sent = new FutureTask<>(sending);
        Thread.ofVirtual().name("sender").start(sent);
        MessageDigest digest = sha256();
        var piece = new byte[PIECE];
        long received = 0;
        for (int read = socket.getInputStream().read(piece);
                read >= 0;
                read = socket.getInputStream().read(piece)) {
            digest.update(piece, 0, read);
            received += read;
        }
        assertThat(received).isEqualTo(bytes);
        assertThat(HexFormat.of().formatHex(digest.digest())).isEqualTo(sent.get());
    }

    private static String send(Socket socket, long bytes) throws IOException {
        MessageDigest digest = sha256();
        var random = new SplittableRandom(bytes);
        var piece = new byte[PIECE];
        OutputStream output = socket.getOutputStream();
        for (long left = bytes; left > 0; left -= PIECE) {
            int length = (int) Math.min(PIECE, left);
            random.nextBytes(piece);
            digest.update(piece, 0, length);
            output.write(piece, 0, length);
        }
        socket.shutdownOutput();
        return HexFormat.of().formatHex(digest.digest());
    }

    static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
