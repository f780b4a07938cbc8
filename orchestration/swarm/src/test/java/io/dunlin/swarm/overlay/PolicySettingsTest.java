package io.dunlin.swarm.overlay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.ServiceKeys;
import io.dunlin.node.AccessPolicy;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PolicySettingsTest {
    private static ServiceEntry service(Map<String, String> settings) {
        return ServiceEntry.of("s", "n", "db").settings(new TreeMap<>(settings));
    }

    @Test
    void theStoredFormIsFixedAndAnOpenPolicyLeavesNoTrace() {
        AccessPolicy policy =
                AccessPolicy.allowFrom("api:5432/tcp", "label=team=ops").audit();

        Map<String, String> stored = PolicySettings.with(Map.of(), policy);

        assertThat(stored).isEqualTo(Map.of("policy.allowFrom", "api:5432/tcp,label=team=ops", "policy.mode", "audit"));
        assertThat(PolicySettings.read(service(stored))).isEqualTo(policy);
        assertThat(PolicySettings.with(stored, AccessPolicy.OPEN)).isEmpty();
    }

    @Test
    void whatALaterVersionWroteFailsClosed() {
        ServiceEntry partly = service(Map.of(ServiceKeys.ALLOW_FROM, "api,zone=eu"));
        ServiceEntry wholly = service(Map.of(ServiceKeys.ALLOW_FROM, "zone=eu"));
        ServiceEntry mode = service(Map.of(ServiceKeys.ALLOW_FROM, "api", ServiceKeys.ALLOW_MODE, "learn"));

        assertThatThrownBy(() -> PolicySettings.read(partly)).hasMessageContaining("zone=eu");
        assertThatThrownBy(() -> PolicySettings.read(mode)).hasMessageContaining("learn");
        assertThat(PolicySettings.readablePart(partly)).isEqualTo(AccessPolicy.allowFrom("api"));
        assertThat(PolicySettings.readablePart(mode)).isEqualTo(AccessPolicy.allowFrom("api"));
        assertThat(PolicySettings.readablePart(wholly).isOpen()).isFalse();
    }
}
