package io.dunlin.swarm.service.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.ServiceKeys;
import io.dunlin.node.AccessPolicy;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PolicyCodecTest {
    private static ServiceEntry service(Map<String, String> settings) {
        return ServiceEntry.of("s", "n", "db").settings(new TreeMap<>(settings));
    }

    @Test
    void theStoredFormIsFixedAndAnOpenPolicyLeavesNoTrace() {
        AccessPolicy policy =
                AccessPolicy.allowFrom("api:5432/tcp", "label=team=ops").audit();

        ServiceEntry stored = PolicyCodec.with(service(Map.of()), policy);

        assertThat(stored.settings())
                .isEqualTo(Map.of("policy.allowFrom", "api:5432/tcp,label=team=ops", "policy.mode", "audit"));
        assertThat(PolicyCodec.read(stored)).isEqualTo(policy);
        assertThat(PolicyCodec.with(stored, AccessPolicy.OPEN).settings()).isEmpty();
    }

    @Test
    void whatALaterVersionWroteFailsClosed() {
        ServiceEntry partly = service(Map.of(ServiceKeys.ALLOW_FROM, "api,zone=eu"));
        ServiceEntry wholly = service(Map.of(ServiceKeys.ALLOW_FROM, "zone=eu"));
        ServiceEntry mode = service(Map.of(ServiceKeys.ALLOW_FROM, "api", ServiceKeys.ALLOW_MODE, "learn"));

        assertThatThrownBy(() -> PolicyCodec.read(partly)).hasMessageContaining("zone=eu");
        assertThatThrownBy(() -> PolicyCodec.read(mode)).hasMessageContaining("learn");
        assertThat(PolicyCodec.readablePart(partly)).isEqualTo(AccessPolicy.allowFrom("api"));
        assertThat(PolicyCodec.readablePart(mode)).isEqualTo(AccessPolicy.allowFrom("api"));
        assertThat(PolicyCodec.readablePart(wholly).isOpen()).isFalse();
    }

    @Test
    void nobodyIsStoredAsASubnetAndAStoredNobodyIsAService() {
        ServiceEntry closed = PolicyCodec.with(service(Map.of()), AccessPolicy.CLOSED);

        assertThat(closed.settings()).isEqualTo(Map.of("policy.allowFrom", "0.0.0.0/32"));
        assertThat(PolicyCodec.read(closed)).isEqualTo(AccessPolicy.CLOSED);
        assertThat(PolicyCodec.read(service(Map.of(ServiceKeys.ALLOW_FROM, "nobody,nobody:80"))))
                .isEqualTo(AccessPolicy.allowFrom("service=nobody", "service=nobody:80"));
    }
}
