package io.dunlin.agent.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.kubernetes.pairs.Workload;
import io.dunlin.node.AccessPolicy;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PodRulesTest {
    private static final IpAddress ADDRESS = IpAddress.parse("10.1.0.2");
    private static final Workload CALLER = new Workload("u", "client-0", "Client", Map.of("tier", "front"));

    private final List<String> warnings = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({
        "client:80, true, false",
        "client:81-90, false, false",
        "client/udp, false, false",
        "other, false, false",
        "endpoint=client-0, true, false",
        "label=tier=front, true, false",
        "label=tier=back, false, false",
        "10.1.0.0/24, true, true",
        "10.2.0.0/24, false, false",
        "outside:80, false, true"
    })
    void onlyAConnectionOnTheOverlayHasAName(String rule, boolean admitsMember, boolean admitsOutsider) {
        var rules = new PodRules(AccessPolicy.allowFrom(rule), warnings::add);

        assertThat(rules.admitsMember(CALLER, ADDRESS, 80)).isEqualTo(admitsMember);
        assertThat(rules.admitsOutsider(IpProtocol.TCP, ADDRESS.toInetAddress(), 80))
                .isEqualTo(admitsOutsider);
    }

    @Test
    void auditModeOnlyCounts() {
        var rules = new PodRules(AccessPolicy.allowFrom("other").audit(), warnings::add);

        assertThat(rules.admitsMember(CALLER, ADDRESS, 80)).isTrue();
        assertThat(rules.denied()).isOne();
        assertThat(warnings)
                .singleElement()
                .asString()
                .contains("no access rule allows pod client-0", "allow from other");
        assertThat(rules.latestDenial()).contains("pod client-0 of service \"Client\" on port 80");
    }
}
