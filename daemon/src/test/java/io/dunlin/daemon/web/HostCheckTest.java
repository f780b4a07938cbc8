package io.dunlin.daemon.web;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostCheckTest {
    private final HostCheck check = new HostCheck("Host1.example");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "localhost",
                "LOCALHOST:8642",
                "127.0.0.1",
                "127.0.0.1:8642",
                "192.0.2.1:80",
                "[::1]",
                "[::1]:8642",
                "host1.example",
                "host1.example:8642"
            })
    void allowsAddressesLocalhostAndTheNameThatWasGiven(String host) {
        assertThat(check.allows(host)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ":8642",
                "elsewhere.example",
                "localhost.elsewhere.example",
                "127.0.0.1.elsewhere.example",
                "1.2.3.400",
                "2130706433",
                "0x7f.1",
                "::1",
                "[::1",
                "[host1.example]",
                "localhost,elsewhere.example",
                "host1"
            })
    void refusesEveryOtherName(String host) {
        assertThat(check.allows(host)).isFalse();
    }

    @Test
    void rejectsAMissingHostHeader() {
        assertThat(check.allows(null)).isFalse();
    }
}
