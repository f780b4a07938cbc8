package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.lb.Service;
import io.dunlin.lb.dns.ZoneSpec;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.vxlan.wire.Vni;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that every valid name can be used in DNS and as a service name. */
class NamesTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "a",
                "web.1",
                "a_b",
                "a.-",
                "A-1.b_.c",
                "123456789.123456789.123456789.123456789.123456789.123456789.123"
            })
    void aValidNameIsADnsNameAndAServiceName(String name) {
        assertThat(LegalName.isLegal(name)).isTrue();
        assertThat(ZoneSpec.named(name).network()).isEqualTo(name);
        assertThat(Service.named(new Vni(1), name).name()).isEqualTo(name);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ".",
                "net.",
                "a..b",
                ".a",
                "-a",
                "_a",
                "a b",
                "a/b",
                "ä",
                "a\n",
                "123456789.123456789.123456789.123456789.123456789.123456789.1234"
            })
    void anInvalidDnsNameIsRejectedForNetworksEndpointsAndServices(String name) {
        assertThat(LegalName.isLegal(name)).isFalse();
        assertThatThrownBy(() -> NetworkSpec.named(name)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Service.named(new Vni(1), name)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void theErrorForAContainerIdSaysHowToShortenIt() {
        assertThatThrownBy(() -> EndpointSpec.named("c".repeat(64)))
                .hasMessageContainingAll("it has 64 characters", "the first 12 characters of a container ID");
    }

    @Test
    void theErrorStatesTheExpectedForm() {
        assertThatThrownBy(() -> EndpointSpec.named("web."))
                .hasMessage(
                        "invalid endpoint name \"web.\": expected 1 to 63 letters, digits, dots, underscores or hyphens,"
                                + " starting with a letter or digit, with no consecutive or trailing dots");
    }
}
