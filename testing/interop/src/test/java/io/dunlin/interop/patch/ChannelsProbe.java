package io.dunlin.interop.patch;

import static io.dunlin.interop.patch.Report.show;

import java.io.FileDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousServerSocketChannel;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.Channels;
import java.nio.channels.CompletionHandler;
import java.nio.channels.FileChannel;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import jdk.nio.Channels.SelectableChannelCloser;

/** Exercises the JDK's code that treats its own channels differently from those of other providers. */
public final class ChannelsProbe {
    private static final ExecutorService THREADS =
            Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());

    private ChannelsProbe() {}

    public static void main(String[] arguments) throws Exception {
        byte[] content = new byte[3_000_001];
        new Random(1).nextBytes(content);
        Path file = Files.write(Path.of("content"), content);
        InetAddress overlay = InetAddress.getLocalHost();
        InetAddress host = InetAddress.getLoopbackAddress();

        show("overlay echo", () -> Arrays.equals(content, echo(overlay, file)));
        show("host echo", () -> Arrays.equals(content, echo(host, file)));
        show("overlay transfer", () -> firstTransfer(overlay, file));
        show("host transfer", () -> firstTransfer(host, file));
        show("overlay path", () -> transferPath(overlay, file));
        show("host path", () -> transferPath(host, file));
        show("inherited channel", System::inheritedChannel);
        show("descriptor channel", ChannelsProbe::selectsDescriptor);
        show("provider in a completion handler", () -> providerInHandler(overlay));
        show(
                "provider on a thread of the JDK",
                () -> CompletableFuture.supplyAsync(SelectorProvider::provider)
                        .get()
                        .getClass()
                        .getSimpleName());
    }

    /** Writes to a stream of a channel while another thread is blocked in reading from it, then sends the file. */
    private static byte[] echo(InetAddress address, Path path) throws Exception {
        try (var listener = ServerSocketChannel.open().bind(new InetSocketAddress(address, 0));
                var client = SocketChannel.open(listener.getLocalAddress());
                var server = listener.accept();
                var file = FileChannel.open(path)) {
            var reading = new CompletableFuture<Thread>();
            Future<byte[]> echoed = THREADS.submit(() -> {
                InputStream in = Channels.newInputStream(client);
                reading.complete(Thread.currentThread());
                return in.readAllBytes();
            });
            Future<?> echoing = THREADS.submit(() -> {
                Channels.newInputStream(server).transferTo(Channels.newOutputStream(server));
                return server.shutdownOutput();
            });
            while (Arrays.stream(reading.get().getStackTrace())
                    .noneMatch(frame -> frame.getClassName().endsWith("SocketChannel"))) {
                Thread.onSpinWait();
            }
            Channels.newOutputStream(client).write(Files.readAllBytes(path), 0, 1);
            for (long position = 1; position < file.size(); ) {
                position += file.transferTo(position, Long.MAX_VALUE, client);
            }
            client.shutdownOutput();
            echoing.get();
            return echoed.get();
        }
    }

    /** Transfers to a non-blocking channel that nobody reads from, and checks that the count is what arrives. */
    private static boolean firstTransfer(InetAddress address, Path path) throws IOException {
        try (var listener = ServerSocketChannel.open().bind(new InetSocketAddress(address, 0));
                var client = SocketChannel.open(listener.getLocalAddress());
                var server = listener.accept();
                var file = FileChannel.open(path)) {
            client.setOption(StandardSocketOptions.SO_SNDBUF, 100_000).configureBlocking(false);
            int sent = (int) file.transferTo(5, Long.MAX_VALUE, client);
            client.shutdownOutput();
            ByteBuffer expected = ByteBuffer.wrap(Files.readAllBytes(path), 5, sent);
            return sent > 0
                    && file.position() == 0
                    && expected.equals(
                            ByteBuffer.wrap(Channels.newInputStream(server).readAllBytes()));
        }
    }

    /** Makes a transfer fail, because the stack trace shows which way it took. */
    private static String transferPath(InetAddress address, Path path) throws IOException {
        try (var listener = ServerSocketChannel.open().bind(new InetSocketAddress(address, 0));
                var client = SocketChannel.open(listener.getLocalAddress());
                var file = FileChannel.open(path)) {
            return "sent " + file.transferTo(0, 1, client.shutdownOutput());
        } catch (IOException e) {
            var text = new StringWriter();
            e.printStackTrace(new PrintWriter(text));
            String trace = text.toString();
            return trace.contains("transferToDirect")
                    ? "kernel"
                    : trace.contains("FileTransfer") ? "direct buffer" : "heap";
        }
    }

    private static int selectsDescriptor() throws IOException {
        var keepOpen = new SelectableChannelCloser() {
            @Override
            public void implCloseChannel(SelectableChannel channel) {}

            @Override
            public void implReleaseChannel(SelectableChannel channel) {}
        };
        try (var selector = Selector.open();
                var output = jdk.nio.Channels.readWriteSelectableChannel(FileDescriptor.out, keepOpen)) {
            SelectionKey key = output.configureBlocking(false).register(selector, SelectionKey.OP_WRITE);
            int ready = selector.select();
            key.cancel();
            selector.selectNow();
            output.configureBlocking(true);
            return ready;
        }
    }

    /** The agent's own frames are below a completion handler, which is application code nevertheless. */
    private static String providerInHandler(InetAddress address) throws Exception {
        var provider = new CompletableFuture<SelectorProvider>();
        try (var listener = AsynchronousServerSocketChannel.open().bind(new InetSocketAddress(address, 0));
                var client = AsynchronousSocketChannel.open()) {
            client.connect(listener.getLocalAddress(), "", new CompletionHandler<Void, String>() {
                @Override
                public void completed(Void result, String attachment) {
                    provider.complete(SelectorProvider.provider());
                }

                @Override
                public void failed(Throwable failure, String attachment) {
                    provider.completeExceptionally(failure);
                }
            });
            return provider.get(1, TimeUnit.MINUTES).getClass().getSimpleName();
        }
    }
}
