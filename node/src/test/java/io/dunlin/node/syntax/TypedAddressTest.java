package io.dunlin.node.syntax;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TypedAddressTest {
    @ParameterizedTest
    @CsvSource({
        "fd00::1, [fd00::1]:53",
        "fd00::1:2, [fd00::1:2]:53",
        "fd00::53, [fd00::53]:53",
        "2001:4860:4860::8888, [2001:4860:4860::8888]:53",
        "fd00::5054:ff:fe12:3456, [fd00::5054:ff:fe12:3456]:53",
        "fd00:0:0:0:0:0:1:5353, [fd00:0:0:0:0:0:1:5353]:53",
        "fe80::1:53%eth0, [fe80::1:53%eth0]:53",
        "[fd00::1:53], [fd00::1:53]:53",
        "[fd00::1]:5353, [fd00::1]:5353",
        "192.0.2.1:5353, 192.0.2.1:5353",
        "host:5353, host:5353"
    })
    void parsesUnambiguousAddresses(String text, String address) {
        assertThat(TypedAddress.parse(text, 53)).hasToString(address);
    }

    @ParameterizedTest
    @CsvSource({
        "fd00::1:53, [fd00::1]:53",
        "::1:5353, [::1]:5353",
        "fd00::5054:ff:fe12:3456:5353, [fd00::5054:ff:fe12:3456]:5353",
        "fd00::1:15353, [fd00::1]:15353",
        "fd00:0:0:0:0:0:0:1:80, [fd00:0:0:0:0:0:0:1]:80",
        "fe80::1%eth0:53, [fe80::1%eth0]:53"
    })
    void showsTheBracketsForAnAddressThatEndsInAPort(String text, String meant) {
        assertThatThrownBy(() -> TypedAddress.parse(text, 53))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(meant);
    }
}
