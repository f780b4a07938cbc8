package io.dunlin.lb.dns;

import static io.dunlin.lb.dns.TestDnsClient.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.wire.Cidr;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Tests DNS for a workload that is attached to several networks. */
class SeveralNetworksTest {
    @Test
    void resolvesNamesOfAllNetworksWithTheQueriedOneFirst() {
        Zone other = Zone.of(ZoneSpec.named("other").subnets(List.of(Cidr.parse("10.9.0.0/24"))))
                .with(edit -> {
                    edit.putEndpoint("db", Zones.addresses("10.9.0.2"));
                    // In the first zone this name is only a suffix, of web.1.
                    edit.putEndpoint("1", Zones.addresses("10.9.0.4"));
                    edit.putEndpoint("web.1", Zones.addresses("10.9.0.3"));
                });
        var both = new TestDnsClient(Zones.backend().beside(List.of(other)));
        assertThat(texts(both.ask("db", Type.A))).containsExactly("10.9.0.2");
        assertThat(texts(both.ask("db.other", Type.A))).containsExactly("10.9.0.2");
        assertThat(texts(both.ask("web.1", Type.A))).containsExactly("10.0.0.11");
        assertThat(texts(both.ask("web.1.other", Type.A))).containsExactly("10.9.0.3");
        assertThat(texts(both.ask("1", Type.A))).containsExactly("10.9.0.4");
        assertThat(both.ask("2.0.9.10.in-addr.arpa", Type.PTR).getSection(Section.ANSWER))
                .hasSize(1);
        assertThat(both.ask("77.0.9.10.in-addr.arpa", Type.PTR).getRcode()).isEqualTo(Rcode.NXDOMAIN);
    }

    @Test
    void anEndpointAliasHidesNoServiceOfAnyNetworkAndNoParentDomain() {
        Zone front = Zone.of(ZoneSpec.named("front")).with(edit -> {
            edit.putService("web", Zones.addresses("10.8.0.2"), List.of());
            edit.putEndpoint("cache", Zones.addresses("10.8.0.3"));
            for (String alias : List.of("web", "db", "db.back", "cache", "mail.example.org")) {
                edit.putEndpointAlias(alias, Zones.addresses("10.8.0.9"));
            }
        });
        Zone back = Zone.of(ZoneSpec.named("back"))
                .with(edit -> edit.putService("db", Zones.addresses("10.9.0.2"), List.of()));
        var both = new TestDnsClient(front.beside(List.of(back)));
        assertThat(texts(both.ask("web", Type.A))).containsExactly("10.8.0.2");
        assertThat(texts(both.ask("db", Type.A))).containsExactly("10.9.0.2");
        assertThat(texts(both.ask("db.back", Type.A))).containsExactly("10.9.0.2");
        for (String name : List.of("db.front", "cache", "mail.example.org")) {
            assertThat(texts(both.ask(name, Type.A))).containsExactly("10.8.0.9");
        }
        assertThat(both.outcome(TestDnsClient.query("example.org", Type.A))).isEqualTo(DnsResponder.ASK_UPSTREAM);
    }

    @Test
    void forwardsExternalNamesUnlessAllNetworksAreInternal() {
        Zone internalToo = Zone.of(ZoneSpec.named("other").internal());
        assertThat(new TestDnsClient(Zones.internal().beside(List.of(internalToo)))
                        .ask("example.org", Type.A)
                        .getRcode())
                .isEqualTo(Rcode.NXDOMAIN);
        assertThat(new TestDnsClient(Zones.internal().beside(List.of(Zones.backend())))
                        .outcome(TestDnsClient.query("example.org", Type.A)))
                .isEqualTo(DnsResponder.ASK_UPSTREAM);
    }
}
