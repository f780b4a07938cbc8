package io.dunlin.daemon.config;

import static io.dunlin.daemon.config.NodeFiles.SHORT;
import static io.dunlin.daemon.config.NodeFiles.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.ipam.IpamConfig;
import io.dunlin.ipam.Subnet;
import io.dunlin.node.PoolsConfig;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests address pools in the configuration file. */
class PoolsReaderTest {
    @Test
    void readsPools() {
        var pools = NodeFile.parse(
                        "node.yaml",
                        SHORT
                                + "pools: {ranges: [10.20.0.0/16, 10.30.0.0/16], maskLength: 26, exclude: [10.20.1.0/24], quarantine: 2m,"
                                + " stateFile: /var/lib/dunlin/pools, patience: 3s, reclaimAfter: 48h}")
                .node()
                .pools();
        assertThat(pools)
                .isEqualTo(new PoolsConfig(
                        IpamConfig.of()
                                .pool("10.20.0.0/16", 26)
                                .pool("10.30.0.0/16", 26)
                                .exclude(Subnet.parse("10.20.1.0/24"))
                                .quarantine(Duration.ofMinutes(2)),
                        Path.of("/var/lib/dunlin/pools"),
                        Duration.ofSeconds(3),
                        Duration.ofDays(2)));
        assertThat(NodeFile.parse("node.yaml", SHORT).node().pools()).isEqualTo(PoolsConfig.DEFAULT);
    }

    @Test
    void rejectsInvalidPools() {
        assertRejected(
                SHORT + "pools: {ranges: [10.0.0.1/8]}",
                "node.yaml:3: pools: 10.0.0.1/8 has host bits set: did you mean 10.0.0.0/8?");
        assertRejected(
                SHORT + "pools: {ranges: [10.0.0.0/8, 10.1.0.0/16]}",
                "node.yaml:3: pools: address pools: 10.1.0.0/16 overlaps the pool 10.0.0.0/8");
        assertRejected(
                SHORT + "pools: {maskLength: 7}",
                "node.yaml:3: pools: address pools: a /7 subnet is larger than its pool 10.0.0.0/8: expected a mask length of 8 to 31");
        assertRejected(
                SHORT + "pools: {maskLength: 31}",
                "node.yaml:3: pools: address pools: mask length 31 of pool 10.0.0.0/8 yields subnets that are too small for a network: expected at most 30");
        assertRejected(
                SHORT + "pools: {reclaimAfter: 0s}",
                "node.yaml:3: pools: address pools: invalid reclaimAfter PT0S: expected a positive duration of at most PT87600H");
    }
}
