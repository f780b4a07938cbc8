package io.dunlin.lb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BackendPickerTest {
    private static final IpAddress CLIENT = IpAddress.parse("192.0.2.1");
    private static final Backend A = Backend.of("a", "host", IpAddress.parse("10.0.0.1"));
    private static final Backend B = Backend.of("b", "host", IpAddress.parse("10.0.0.2"));
    private static final Backend C = Backend.of("c", "host", IpAddress.parse("fd00::3"));

    private static BackendPicker picker(Strategy strategy, Backend... backends) {
        var picker = new BackendPicker(strategy);
        picker.setBackends(List.of(backends));
        return picker;
    }

    private static String pickOnce(BackendPicker picker, IpAddress client) {
        try (var pick = picker.pick(client).orElseThrow()) {
            return pick.backend().name();
        }
    }

    @ParameterizedTest
    @EnumSource
    void onlyHealthyBackendsThatPassTheFilterArePicked(Strategy strategy) {
        BackendPicker picker = picker(strategy, A.unhealthy(), B, C);

        assertThat(picker.pick(CLIENT, each -> !each.equals(B)).orElseThrow().backend())
                .isEqualTo(C);
        assertThat(picker.pick(CLIENT, each -> each.name().equals("a"))).isEmpty();
        picker.setBackends(List.of(A.unhealthy(), B.draining(0)));
        assertThat(picker.pick(CLIENT)).isEmpty();
    }

    @Test
    void roundRobinFollowsTheWeights() {
        BackendPicker picker = picker(Strategy.ROUND_ROBIN, A, B.weight(3));

        assertThat(IntStream.range(0, 4).mapToObj(_ -> pickOnce(picker, CLIENT)))
                .containsExactlyInAnyOrder("a", "b", "b", "b");
    }

    @Test
    void anOpenPickCountsUntilItIsClosedEvenIfItsBackendFailsMeanwhile() {
        BackendPicker picker = picker(Strategy.LEAST_FLOWS, A);
        BackendPicker.Pick open = picker.pick(CLIENT).orElseThrow();
        picker.setBackends(List.of(A.unhealthy(), B));
        picker.setBackends(List.of(A, B));
        assertThat(List.of(pickOnce(picker, CLIENT), pickOnce(picker, CLIENT))).containsOnly("b");

        open.close();
        open.close();
        assertThat(List.of(pickOnce(picker, CLIENT), pickOnce(picker, CLIENT))).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void aNewBackendTakesClientsButMovesNoOthers() {
        BackendPicker two = picker(Strategy.CLIENT_HASH, A, B);
        BackendPicker three = picker(Strategy.CLIENT_HASH, A, B, C);
        List<IpAddress> clients =
                IntStream.range(1, 100).mapToObj(IpAddress::ofIpv4).toList();

        assertThat(clients)
                .allSatisfy(client -> assertThat(pickOnce(three, client)).isIn("c", pickOnce(two, client)));
        assertThat(clients.stream().map(client -> pickOnce(three, client))).contains("a", "b", "c");
    }

    @Test
    void aDuplicateIsRefusedAndChangesNothing() {
        BackendPicker picker = picker(Strategy.ROUND_ROBIN, A);

        assertThatIllegalArgumentException().isThrownBy(() -> picker.setBackends(List.of(B, B.weight(2))));
        assertThat(pickOnce(picker, CLIENT)).isEqualTo("a");
    }
}
