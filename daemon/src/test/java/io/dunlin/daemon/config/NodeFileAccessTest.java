package io.dunlin.daemon.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.AccessPolicy;
import io.dunlin.node.reconcile.DesiredNetwork;
import io.dunlin.overlay.input.BadInput;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the access rules and labels of the configuration file. */
class NodeFileAccessTest {
    private static DesiredNetwork parse(String settings) {
        return NodeFile.parse("node.yaml", NodeFiles.SHORT + "networks: [{name: backend, " + settings + "}]\n")
                .networks()
                .getFirst();
    }

    @Test
    void readsRulesAndLabels() {
        DesiredNetwork network = parse("endpoints: [{name: ops, labels: {team: ops, tier: 2}}], services: [{name: db,"
                + " allowFrom: [api:5432, label=team=ops, '[fd00::/64]:53/udp'], allowMode: audit}, {name: web}]");

        assertThat(network.services())
                .extracting(DesiredNetwork.Service::policy)
                .containsExactly(
                        AccessPolicy.allowFrom("api:5432", "label=team=ops", "[fd00::/64]:53/udp")
                                .audit(),
                        AccessPolicy.OPEN);
        assertThat(network.options(network.endpoints().getFirst()).labels())
                .isEqualTo(Map.of("team", "ops", "tier", "2"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            services: [{name: db, allowFrom: []}]                  | services[0]: "allowFrom" is empty
            services: [{name: db, allowFrom: api}]                 | services[0].allowFrom: "api" is not a list
            services: [{name: db, allowFrom: [api, api:70000]}]    | services[0].allowFrom[1]:
            services: [{name: db, allowMode: audit}]               | services[0]: "allowMode" has no effect without rules
            services: [{name: db, allowFrom: [a], allowMode: log}] | services[0].allowMode: unknown access mode "log"
            endpoints: [{name: a, labels: [team=ops]}]             | endpoints[0].labels: a list is not a mapping
            endpoints: [{name: a, labels: {team: [ops]}}]          | endpoints[0].labels.team: a list is not a single value
            endpoints: [{name: a, labels: {a b: c}}]               | endpoints[0]:
            """)
    void aMistakeIsReportedWithItsLocation(String settings, String message) {
        assertThatThrownBy(() -> parse(settings))
                .isInstanceOf(BadInput.class)
                .hasMessageStartingWith("node.yaml:3: networks[0]." + message);
    }
}
