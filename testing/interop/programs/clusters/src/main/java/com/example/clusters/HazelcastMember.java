package com.example.clusters;

import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import java.io.Serializable;
import java.util.List;
import java.util.concurrent.Callable;

/** A Hazelcast member that is told the names of its peers, but not its own address. Arguments: {@code NAME MEMBER...} */
public final class HazelcastMember {
    private HazelcastMember() {}

    public static void main(String[] arguments) {
        Config config = new Config()
                .setProperty("hazelcast.logging.type", "slf4j")
                .setProperty("hazelcast.phone.home.enabled", "false")
                .setProperty("hazelcast.partition.count", "23")
                // A member that starts before its peers have names forms a cluster of its own, which must merge.
                .setProperty("hazelcast.merge.first.run.delay.seconds", "3")
                .setProperty("hazelcast.merge.next.run.delay.seconds", "3")
                .setProperty("hazelcast.heartbeat.interval.seconds", "1")
                .setProperty("hazelcast.max.no.heartbeat.seconds", "10");
        config.getNetworkConfig().setPortAutoIncrement(false);
        JoinConfig join = config.getNetworkConfig().getJoin();
        join.getAutoDetectionConfig().setEnabled(false);
        join.getTcpIpConfig().setEnabled(true).setMembers(List.of(arguments).subList(1, arguments.length));
        Hazelcast.newHazelcastInstance(config);
        System.out.println("member started");
    }

    /** Runs on a member, and returns whether it owns partitions and every partition in the cluster has its backup. */
    static final class IsSafe implements Callable<Boolean>, HazelcastInstanceAware, Serializable {
        private transient HazelcastInstance member;

        @Override
        public void setHazelcastInstance(HazelcastInstance member) {
            this.member = member;
        }

        @Override
        public Boolean call() {
            var partitions = member.getPartitionService();
            var self = member.getCluster().getLocalMember();
            return partitions.getPartitions().stream().anyMatch(partition -> self.equals(partition.getOwner()))
                    && partitions.isClusterSafe();
        }
    }
}
