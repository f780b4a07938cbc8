package io.dunlin.agent.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.AccessPolicy;
import io.dunlin.overlay.input.BadInput;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PodOptionsTest {
    @Test
    void readsWhatTheChartSetsAndNamesWhatIsLeftOverFromTheOtherMode() {
        PodOptions options = PodOptions.parse(
                "kubernetes=strict,host-port=9090",
                Map.of(
                        "DUNLIN_POD_IP", "10.1.0.2",
                        "DUNLIN_NODE_IP", "192.168.39.1",
                        "DUNLIN_PROBE", "8080/ready?a=1,2  8081/",
                        "DUNLIN_ALLOW_FROM", "client:8080",
                        "DUNLIN_JOIN", "dunlin"),
                Set.of());

        assertThat(options.isStrict()).isTrue();
        assertThat(options.isOnHostNetwork()).isFalse();
        assertThat(options.probes()).containsOnly("8080/ready?a=1,2", "8081/");
        assertThat(options.openPorts()).containsOnly(9090);
        assertThat(options.policy()).isEqualTo(AccessPolicy.allowFrom("client:8080"));
        assertThat(options.warnings()).containsExactly("DUNLIN_JOIN has no effect in the mode kubernetes: remove it");
    }

    @Test
    void warnsOfIgnoredSettingsAsTheOtherModeDoes() {
        var environment = Map.of(
                "DUNLIN_ALLOW_FROM", "", "DUNLIN_SERVICE", " ", "dunlin_host_port", "80", "DUNLIN_METRICS", "9464");
        var properties = Set.of("dunlin.allowFrom");

        assertThat(PodOptions.parse("kubernetes=strict", environment, properties)
                        .warnings())
                .hasSize(5)
                .isEqualTo(IgnoredSettings.find("", environment, properties));
    }

    @Test
    void recommendsNoOptionThatAPodLacks() {
        var environment = Map.of("DUNLIN_KEY_FILE", "", "DUNLIN_ALLOW_FROM", "", "dunlin_join", "seeds");

        assertThat(PodOptions.parse("kubernetes=strict,allow-from=web", environment, Set.of("dunlin.private"))
                        .warnings())
                .isEmpty();
    }

    @Test
    void aMistakeIsNamed() {
        assertThatThrownBy(() -> PodOptions.parse("kubernetes=strikt", Map.of(), Set.of()))
                .isInstanceOf(BadInput.class)
                .hasMessageContaining("expected strict or permissive");
        assertThatThrownBy(() -> PodOptions.parse("kubernetes=strict", Map.of("DUNLIN_PROBE", "/health"), Set.of()))
                .hasMessageContaining("expected PORT/PATH");
        assertThatThrownBy(() -> PodOptions.parse("kubernetes=strict", Map.of("DUNLIN_ALOW_FROM", "client"), Set.of()))
                .hasMessageContaining("did you mean DUNLIN_ALLOW_FROM?");
    }

    private static PodOptions parse(String variable, String value) {
        return PodOptions.parse("kubernetes=strict", Map.of(variable, value), Set.of());
    }

    @Test
    void commasAndAnySpaceSeparateProbesAndPorts() {
        assertThat(parse("DUNLIN_PROBE", "8080/a,8080/b, 81/c\u00a082/").probes())
                .containsOnly("8080/a", "8080/b", "8080/a,8080/b", "81/c", "82/");
        assertThat(parse("DUNLIN_UNENCRYPTED_PORT", "80, 90-92").acknowledgedPorts())
                .containsOnly(80, 90, 91, 92);
        assertThatThrownBy(() -> parse("DUNLIN_UNENCRYPTED_PORTS", "80")).hasMessageContaining("did you mean");
        assertThatThrownBy(() -> parse("DUNLIN_PROBE", "80800/a")).hasMessageContaining("DUNLIN_PROBE: invalid port");
        assertThatThrownBy(() -> parse("DUNLIN_UNENCRYPTED_PORT", "92-90")).isInstanceOf(BadInput.class);
    }
}
