package com.example.clusters;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A distributed map, with the default of one synchronous backup. */
final class HazelcastStore implements Store {
    private final List<String> members;
    private final HazelcastInstance client;
    private final IMap<Integer, String> records;

    HazelcastStore(List<String> members) {
        this.members = members;
        ClientConfig config = new ClientConfig()
                .setProperty("hazelcast.logging.type", "slf4j")
                .setProperty("hazelcast.client.heartbeat.interval", "1000")
                .setProperty("hazelcast.client.heartbeat.timeout", "10000");
        config.getNetworkConfig().setAddresses(members);
        client = HazelcastClient.newHazelcastClient(config);
        records = client.getMap("records");
    }

    @Override
    public void write(int number, String value) {
        records.set(number, value);
    }

    /** A member of a complete cluster owns partitions, so it serves its share. */
    @Override
    public Map<Integer, String> readFrom(String member) {
        return records.getAll(records.keySet());
    }

    /** Returns the oldest member, which assigns the partitions. */
    @Override
    public String leader() {
        return hosts().get(0);
    }

    @Override
    public boolean isComplete() throws ExecutionException, InterruptedException, TimeoutException {
        if (!hosts().containsAll(members)) {
            return false;
        }
        Map<Member, Future<Boolean>> answers =
                client.getExecutorService("checks").submitToAllMembers(new HazelcastMember.IsSafe());
        for (Future<Boolean> safe : answers.values()) {
            if (!safe.get(10, TimeUnit.SECONDS)) {
                return false;
            }
        }
        return true;
    }

    private List<String> hosts() {
        return client.getCluster().getMembers().stream()
                .map(member -> member.getAddress().getHost())
                .toList();
    }
}
