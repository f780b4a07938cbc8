package io.dunlin.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ConnectorTest {
    @Test
    void anErrorInAnAttemptFailsTheCallInsteadOfBlockingIt() throws Exception {
        var connector = new Connector(new Tunnels() {
            @Override
            public Socket open(InetSocketAddress member, Duration timeout) {
                throw new OutOfMemoryError("simulated by the test");
            }

            @Override
            public boolean hasProxyFor(InetSocketAddress member) {
                return false;
            }

            @Override
            public boolean accept(Socket connection, int firstByte) {
                return false;
            }
        });
        SSLContext tls = SSLContext.getDefault();
        try (var notListening = new Socket()) {
            notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            var address = (InetSocketAddress) notListening.getLocalSocketAddress();
            assertThatThrownBy(() -> connector.connect(address, tls, Duration.ofSeconds(1)))
                    .isInstanceOf(IOException.class);
        }
    }
}
