package io.dunlin.gossip.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.condition.JRE.JAVA_22;

import java.lang.reflect.InvocationTargetException;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;

class AddressLiteralTest {
    @Test
    void parsesAddressesButNotNames() {
        assertThat(AddressLiteral.parse("10.1").map(InetAddress::toString)).hasValue("/10.0.0.1");
        assertThat(AddressLiteral.parse("fe80::1%7").map(InetAddress::toString)).hasValue("/fe80:0:0:0:0:0:0:1%7");
        for (String text : List.of("", "localhost", "localhost:1", "256.0.0.1", "1.2.3.4.5", "1.2.3.4:5", ":")) {
            assertThat(AddressLiteral.parse(text)).as(text).isEmpty();
        }
    }

    @Test
    @EnabledForJreRange(min = JAVA_22, disabledReason = "this JDK has no InetAddress.ofLiteral")
    void agreesWithTheJdk() throws Exception {
        List<String> parts = List.of("0", "1", "010", "255", "256", "65536", "4294967296", "ffff", "x", "1.2.3", "%1");
        List<String> separators = List.of(".", ".", ":", "::", "");
        var random = new Random(1);
        int addresses = 0;
        for (int i = 0; i < 5000; i++) {
            var text = new StringBuilder();
            for (int left = random.nextInt(1, 5); left > 0; left--) {
                text.append(parts.get(random.nextInt(parts.size())));
                text.append(left > 1 ? separators.get(random.nextInt(separators.size())) : "");
            }
            Optional<String> expected = byJdk(text.toString());
            assertThat(AddressLiteral.parse(text.toString()).map(InetAddress::toString))
                    .as("%s", text)
                    .isEqualTo(expected);
            addresses += expected.isPresent() ? 1 : 0;
        }
        assertThat(addresses).isGreaterThan(500);
    }

    private static Optional<String> byJdk(String text) throws ReflectiveOperationException {
        try {
            return Optional.of(InetAddress.class
                    .getMethod("ofLiteral", String.class)
                    .invoke(null, text)
                    .toString());
        } catch (InvocationTargetException e) {
            assertThat(e).hasCauseInstanceOf(IllegalArgumentException.class);
            return Optional.empty();
        }
    }
}
