package io.dunlin.node.packet.path;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.ipsec.internal.SecurityAssociations;
import io.dunlin.ipsec.internal.SecurityAssociations.Inbound;
import io.dunlin.ipsec.internal.SecurityAssociations.Outbound;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests the lookup of a path's security associations, and the rejection of conflicting ones. */
class EspContextsTest {
    @Test
    void manyAssociationsAreEachFound() {
        var outbound = new ArrayList<Outbound>();
        var inbound = new ArrayList<Inbound>();
        for (int i = 1; i <= 500; i++) {
            var vtep = IpAddress.ofIpv4(0xc000_0200 + i);
            outbound.add(new Outbound(vtep, i, Associations.outbound(0x8001_0000 + i)));
            inbound.add(new Inbound(vtep, Associations.inbound(0x8002_0000 + i)));
        }
        try (var contexts = new EspContexts()) {
            contexts.adopt(new SecurityAssociations(outbound, inbound), Associations.jdk());
            for (int i = 1; i <= 500; i++) {
                var vtep = IpAddress.ofIpv4(0xc000_0200 + i);
                var to = Objects.requireNonNull(contexts.outbound(vtep.high(), vtep.low()));
                assertThat(to.port()).isEqualTo(i);
                var from = Objects.requireNonNull(contexts.inbound(0x8002_0000 + i));
                assertThat(from.low()).isEqualTo(vtep.low());
                assertThat(contexts.inbound(0x8003_0000 + i)).isNull();
                assertThat(contexts.outbound(1, vtep.low())).isNull();
            }
        }
    }

    @Test
    void anAssociationFromBeforeARestoreNeverSendsAgain() {
        var generation = new AtomicLong(3);
        var vtep = IpAddress.parse("192.0.2.2");
        var before =
                new SecurityAssociations(List.of(new Outbound(vtep, 0, Associations.outbound(0x8000_0011))), List.of());
        var after =
                new SecurityAssociations(List.of(new Outbound(vtep, 0, Associations.outbound(0x8000_0012))), List.of());
        try (var contexts = new EspContexts(generation::get)) {
            contexts.adopt(before, Associations.jdk());
            assertThat(contexts.outbound(vtep.high(), vtep.low())).isNotNull();

            generation.incrementAndGet();
            assertThat(contexts.outbound(vtep.high(), vtep.low())).isNull();
            contexts.adopt(before, Associations.jdk());
            assertThat(contexts.outbound(vtep.high(), vtep.low())).isNull();

            contexts.adopt(after, Associations.jdk());
            assertThat(contexts.outbound(vtep.high(), vtep.low())).isNotNull();
        }
    }

    @Test
    void associationsThatContradictEachOtherAreRefused() {
        var vtep = IpAddress.parse("192.0.2.2");
        var one = new Outbound(vtep, 0, Associations.outbound(0x8000_0011));
        var in = new Inbound(vtep, Associations.inbound(0x8000_0022));
        assertThatThrownBy(() -> new SecurityAssociations(List.of(one, one), List.of()))
                .hasMessageContaining("two outbound security associations for 192.0.2.2");
        assertThatThrownBy(() -> new SecurityAssociations(List.of(), List.of(in, in)))
                .hasMessageContaining("SPI 0x80000022");
        assertThatThrownBy(() -> new Inbound(vtep, Associations.inbound(0x2001)))
                .hasMessageContaining("0x00002001")
                .hasMessageContaining("expected 0x80000000");
        assertThatThrownBy(() -> new Outbound(vtep, 65_536, Associations.outbound(5000)))
                .hasMessageContaining("65536");
        assertThat(new SecurityAssociations(List.of(one), List.of(in)).toString())
                .as("no key in it")
                .doesNotContain("1111");
    }
}
