package io.dunlin.node.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnixAcceptorTest {
    private static ServerSocketChannel listen(Path directory) throws IOException {
        return ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                .bind(UnixDomainSocketAddress.of(directory.resolve("s")));
    }

    @Test
    void aClientWaitsInTheBacklogUntilTheHeapHasRoom(@TempDir Path directory) throws IOException {
        ServerSocketChannel listener = listen(directory);
        try (var withoutRoom = new UnixAcceptor(listener, Integer.MAX_VALUE);
                var withRoom = new UnixAcceptor(listener, 1);
                var _ = SocketChannel.open(listener.getLocalAddress())) {
            assertThatThrownBy(withoutRoom::accept).isInstanceOf(OutOfMemoryError.class);

            try (SocketChannel connection = withRoom.accept()) {
                assertThat(connection.isBlocking()).isTrue();
            }
        }
    }

    @Test
    void closingRefusesClientsAndEndsAccepting(@TempDir Path directory) throws IOException {
        ServerSocketChannel listener = listen(directory);
        var address = listener.getLocalAddress();
        var acceptor = new UnixAcceptor(listener, 1);

        acceptor.close();

        assertThatThrownBy(acceptor::accept).isInstanceOf(ClosedChannelException.class);
        assertThatThrownBy(() -> SocketChannel.open(address)).isInstanceOf(IOException.class);
    }
}
