package io.dunlin.daemon.swarm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.overlay.input.BadInput;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LocalAddressTest {
    private static List<LocalAddress> host(String addresses) {
        return Stream.of(addresses.split(" "))
                .map(each -> each.split("@", 2))
                .map(parts -> new LocalAddress(IpAddress.parse(parts[0]), parts[1]))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "fd39::1@eth0 fd39::2@eth0 192.0.2.1@eth0, true, 192.0.2.1",
        "fd39::1@eth0 192.0.2.1@eth0, false, fd39::1",
        "fd39::1@eth0, true, fd39::1",
        "fd39::1@eth0 172.17.0.1@docker0, true, fd39::1",
        "192.0.2.1@eth0 10.88.0.1@podman0 172.18.0.1@br-0123456789ab, true, 192.0.2.1",
        "172.17.0.1@docker0, true, 172.17.0.1"
    })
    void advertisesTheOnlyAddressOfThePreferredFamily(String addresses, boolean prefersIpv4, String expected) {
        assertThat(LocalAddress.toAdvertise(host(addresses), prefersIpv4, Optional.empty()))
                .hasToString(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "192.0.2.1@eth0 192.0.2.2@eth0",
                "192.0.2.1@eth0 fd39::1@eth1",
                "fd39::1@eth0 fd39::2@eth0",
                "192.0.2.1@eth0 198.51.100.1@br-lan"
            })
    void asksTheUserToChooseBetweenSeveralCandidates(String addresses) {
        assertThatThrownBy(() -> LocalAddress.toAdvertise(host(addresses), true, Optional.empty()))
                .isInstanceOf(BadInput.class)
                .hasMessageContainingAll("--advertise-addr", " (eth0), ");
    }
}
