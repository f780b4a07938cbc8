package io.dunlin.swarm.assembly;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.ipam.AddressPlan;
import io.dunlin.ipam.Subnet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SubnetWarningsTest {
    private static NetworkEntry network(String name, String subnet) {
        return NetworkEntry.of(name, name).withAllocation(4096, List.of(AddressPlan.of(Subnet.parse(subnet))));
    }

    @Test
    void aNetworkThatHidesHostsIsNamedOnce() {
        var log = new ArrayList<String>();
        var warnings = new SubnetWarnings(() -> Map.of(Subnet.parse("10.0.0.0/16"), "eth0"), log::add);
        warnings.check(List.of(network("back", "10.0.1.0/24")));
        warnings.check(List.of(network("back", "10.0.1.0/24"), network("front", "10.1.0.0/24")));
        assertThat(log)
                .singleElement()
                .asString()
                .contains("network back: subnet 10.0.1.0/24 overlaps the host's route to 10.0.0.0/16 on eth0");
    }
}
