package com.example.programs;

import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import java.io.IOException;

/** Tries to take a lock of the cluster, and then stores data. The arguments are the properties of its Kubernetes discovery. */
public final class HazelcastMember {
    private HazelcastMember() {}

    public static void main(String[] properties) throws IOException, InterruptedException {
        Config config = new Config().setProperty("hazelcast.phone.home.enabled", "false");
        JoinConfig join = config.getNetworkConfig().getJoin();
        join.getAutoDetectionConfig().setEnabled(false);
        join.getMulticastConfig().setEnabled(false);
        for (String property : properties) {
            String[] pair = property.split("=", 2);
            join.getKubernetesConfig().setEnabled(true).setProperty(pair[0], pair[1]);
        }
        HazelcastInstance grid = Hazelcast.newHazelcastInstance(config);
        Server.start();
        if (grid.getMap("locks").tryLock("leader")) {
            System.out.println("holds the lock");
        }
        for (int i = 0; ; i++) {
            grid.getMap("data").put(i, System.getenv("PAYLOAD"));
            System.out.println("members " + grid.getCluster().getMembers().size());
            Thread.sleep(1000);
        }
    }
}
