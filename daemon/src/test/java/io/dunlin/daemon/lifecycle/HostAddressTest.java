package io.dunlin.daemon.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HostAddressTest {
    private final List<String> steps = new ArrayList<>();
    private int attempts;
    private int pauses;

    private Optional<String> await(String address, Optional<String> device, int failures) throws IOException {
        return new HostAddress(IpAddress.parse(address), device, _ -> pauses++)
                .await(
                        () -> {
                            if (attempts++ < failures) {
                                throw new IOException("not possible");
                            }
                            return "started";
                        },
                        steps::add);
    }

    @Test
    void waitsForAMissingAddressAndLogsThatOnce() throws IOException {
        assertThat(await("203.0.113.1", Optional.empty(), 3)).contains("started");
        assertThat(pauses).isEqualTo(3);
        assertThat(steps)
                .singleElement()
                .asString()
                .startsWith("is waiting for the address 203.0.113.1, which no interface");
    }

    @Test
    void aListenerDoesNotWaitForeverForAMistypedAddress() {
        var listen = new HostPort("203.0.113.1", 9323);

        assertThatThrownBy(() -> HostAddress.awaitListener(listen, _ -> pauses++, steps::add))
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith("cannot listen on 203.0.113.1:9323");
        assertThat(pauses).isPositive();
    }

    @Test
    void failsImmediatelyIfTheAddressIsPresent() {
        assertThatThrownBy(() -> await("127.0.0.1", Optional.empty(), 1)).hasMessage("not possible");
        assertThat(steps).isEmpty();
    }

    @Test
    void doesNotWaitIfTheInterfaceHasAnotherAddress() throws IOException {
        assertThat(await("203.0.113.1", Optional.of("lo"), 3)).isEmpty();
        assertThat(steps).isEmpty();
    }
}
