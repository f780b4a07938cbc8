package io.dunlin.overlay.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrimaryAddressTest {
    @ParameterizedTest
    @CsvSource({
        "192.0.2.2/24 192.0.2.100/32, 192.0.2.2",
        "192.0.2.100/32 192.0.2.2/24, 192.0.2.2",
        "192.0.2.2/24 192.0.2.100/24, 192.0.2.2",
        "fd00::100/128 fd00::2/64, fd00::2",
        "fd00::2/64 192.0.2.2/32, 192.0.2.2",
        "127.0.0.1/8 10.0.0.1/32, 10.0.0.1"
    })
    void anInterfaceStandsForItsOwnAddressAndNotForAFloatingOne(String assigned, String expected) {
        List<InterfaceAddress.Assigned> all = Stream.of(assigned.split(" ", -1))
                .map(each -> each.split("/", -1))
                .map(parts -> new InterfaceAddress.Assigned(IpAddress.parse(parts[0]), Integer.parseInt(parts[1])))
                .toList();
        assertThat(InterfaceAddress.primary(all)).contains(IpAddress.parse(expected));
    }
}
