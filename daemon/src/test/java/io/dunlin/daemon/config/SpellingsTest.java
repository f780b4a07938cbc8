package io.dunlin.daemon.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.lb.Service;
import io.dunlin.lb.ServicePort;
import io.dunlin.lb.Strategy;
import io.dunlin.node.AccessRule;
import io.dunlin.node.HealthCheck;
import io.dunlin.node.PublishedPort;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that settings are read as people type them. */
class SpellingsTest {
    private static NodePlan plan(String lines) {
        return NodeFile.parse("node.yaml", NodeFiles.SHORT + lines);
    }

    @ParameterizedTest
    @CsvSource({"True, true", "TRUE, true", "yes, true", "On, true", "False, false", "NO, false", "off, false"})
    void booleans(String typed, String canonical) {
        assertThat(plan("relay: {enabled: " + typed + "}").options())
                .isEqualTo(plan("relay: {enabled: " + canonical + "}").options());
        assertThat(plan("docker: " + typed).docker())
                .isEqualTo(plan("docker: " + canonical).docker());
        assertThat(EngineApiSetting.parse(typed)).isEqualTo(EngineApiSetting.parse(canonical));
    }

    @Test
    void keywordsIgnoreCaseAndSpacesAfterCommas() {
        assertThat(ServicePort.parse("53/UDP")).isEqualTo(ServicePort.parse("53/udp"));
        assertThat(HealthCheck.parse("TCP:80")).isEqualTo(HealthCheck.tcp(80));
        assertThat(Strategy.parse("Least-Flows")).isEqualTo(Strategy.LEAST_FLOWS);
        assertThat(Service.Mode.parse("DNSRR")).isEqualTo(Service.Mode.DNS_ROUND_ROBIN);
        assertThat(AccessRule.parse("Label=Team=Ops")).isEqualTo(AccessRule.parse("label=Team=Ops"));
        assertThat(PublishedPort.parse("8080:80/TCP")).isEqualTo(PublishedPort.parse("8080:80"));
        assertThat(PublishedPort.parse("Published=53, target = 53, protocol=UDP, mode=Host"))
                .isEqualTo(PublishedPort.parse("published=53,target=53,protocol=udp,mode=host"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"quarantine: soon", "maskLength: x", "exclude: [x]", "ranges: x", "ranges: [x]"})
    void anErrorInThePoolsNamesOnePlace(String setting) {
        assertThatThrownBy(() -> plan("pools:\n  " + setting)).message().containsOnlyOnce("node.yaml:");
    }
}
