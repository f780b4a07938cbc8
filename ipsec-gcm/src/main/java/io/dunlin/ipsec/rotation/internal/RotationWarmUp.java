package io.dunlin.ipsec.rotation.internal;

import io.dunlin.ipsec.rotation.RotationConfig;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * Runs a key agreement between two throwaway nodes in memory. A JVM's first one spends most of its time loading classes
 * and linking call sites, so a node that does this while it starts has its keys sooner after it joins.
 */
public final class RotationWarmUp {
    private static final List<Member> MEMBERS = List.of(new Member("a", 0), new Member("b", 1));

    /** The number of ticks to run: one to meet, and one to generate the key. */
    private static final int TICKS = 2;

    private final Map<String, Rotation> nodes = new HashMap<>();
    private final Queue<Runnable> messages = new ArrayDeque<>();

    private RotationWarmUp() {}

    /** Runs the key agreement on the calling thread, and returns whether both nodes got their keys. */
    public static boolean run(SecureRandom random) {
        var warmUp = new RotationWarmUp();
        try {
            MEMBERS.forEach(member -> warmUp.start(member.name(), random));
            return warmUp.agree();
        } finally {
            warmUp.nodes.values().forEach(Rotation::close);
        }
    }

    private void start(String name, SecureRandom random) {
        var rotation = new Rotation(
                name,
                BootId.random(random),
                KeyRing.EMPTY,
                RotationConfig.DEFAULT,
                LeaderRule.LONGEST_LIVED,
                random,
                new Wire(name),
                PeerAuthenticator.NONE);
        nodes.put(name, rotation);
        rotation.members(MEMBERS);
        rotation.knowsAllMembers();
    }

    private boolean agree() {
        for (int tick = 0; tick < TICKS; tick++) {
            nodes.values().forEach(node -> node.tick(0, 0));
            while (!messages.isEmpty()) {
                messages.remove().run();
            }
        }
        return nodes.values().stream().allMatch(node -> node.protection().containsValue(KeyProtection.PAIRWISE));
    }

    private final class Wire implements Outlet {
        private final String from;

        Wire(String from) {
            this.from = from;
        }

        @Override
        public void send(String to, byte[] message) {
            Rotation receiver = nodes.get(to);
            if (receiver != null) {
                messages.add(() -> {
                    receiver.receive(from, message, 0);
                    receiver.settle(0);
                });
            }
        }

        @Override
        public void store(KeyRing ring) {}

        @Override
        public void publish(AssociationTable table) {}
    }
}
