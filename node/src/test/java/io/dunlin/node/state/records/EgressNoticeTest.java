package io.dunlin.node.state.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.Vni;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the bytes of a notice, which only add flags and trailing fields to a network's record. */
class EgressNoticeTest {
    private static final NetworkRecord JOB =
            new NetworkRecord(new Vni(7), List.of(Cidr.parse("10.0.0.0/24")), true, false, false, "a", 5);
    private static final String DEFINITION = "000007" + "000000000005" + "0161" + "01040a00000018";

    static Stream<Arguments> notices() {
        return Stream.of(
                Arguments.of(EgressNotice.NONE, "0101" + DEFINITION),
                Arguments.of(EgressNotice.OWN_RULES, "0111" + DEFINITION),
                Arguments.of(
                        new EgressNotice(false, Map.of("b", 258L)),
                        "0221" + DEFINITION + "01" + "0162" + "0000000000000102"));
    }

    @ParameterizedTest
    @MethodSource("notices")
    void aNoticeHasItsBytesAndNoPartOfThemIsARecord(EgressNotice notice, String hex) {
        byte[] bytes = HexFormat.of().parseHex(hex);

        assertThat(JOB.with(notice).encode().array()).isEqualTo(bytes);
        assertThat(NetworkRecord.decode(Bytes.wrap(bytes))).contains(JOB.with(notice));
        assertThat(NetworkRecord.showsEgressRules(Bytes.wrap(bytes))).isEqualTo(notice.hasOwnRules());
        for (int length = 0; length < bytes.length; length++) {
            assertThat(NetworkRecord.decode(Bytes.wrap(Arrays.copyOf(bytes, length))))
                    .isEmpty();
        }
    }
}
