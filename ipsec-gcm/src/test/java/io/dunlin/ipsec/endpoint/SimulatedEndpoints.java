package io.dunlin.ipsec.endpoint;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.ipsec.aead.AeadEngine;
import io.dunlin.ipsec.aead.AeadEngines;
import io.dunlin.ipsec.endpoint.EspEndpoint.Message;
import io.dunlin.ipsec.rotation.RotationConfig;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** The endpoints a, b and c, on virtual time and on a seeded network that reorders and loses control messages. */
final class SimulatedEndpoints {
    static final Set<String> NAMES = Set.of("a", "b", "c");
    static final RotationConfig CONFIG = RotationConfig.DEFAULT.every(Duration.ofMinutes(2));
    private static final AeadEngine ENGINE = AeadEngines.loadBest();

    final Map<String, EndpointProtocol> running = new TreeMap<>();
    final List<Message> captured = new ArrayList<>();
    final SecureRandom random;
    double loss;
    long wallMillis = 1_800_000_000_000L;
    private long nanos = -5_000_000_000L;

    @SuppressWarnings("serial")
    SimulatedEndpoints(long seed) {
        var seeded = new SplittableRandom(seed);
        random = new SecureRandom() {
            @Override
            public void nextBytes(byte[] bytes) {
                seeded.nextBytes(bytes);
            }
        };
    }

    static byte[] secret() {
        return "0123456789abcdef".getBytes(UTF_8);
    }

    EndpointProtocol start(String name) {
        return start(name, CONFIG);
    }

    EndpointProtocol start(String name, RotationConfig config) {
        var endpoint = new EndpointProtocol(name, secret(), config, ENGINE, random, () -> 0);
        endpoint.advance(nanos, wallMillis);
        endpoint.setPeers(NAMES);
        running.put(name, endpoint);
        return endpoint;
    }

    void run(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nanos += 1_000_000_000;
            wallMillis += 1000;
            running.values().forEach(each -> each.advance(nanos, wallMillis));
            deliver();
        }
    }

    void deliver() {
        var datagrams = new ArrayList<Message>();
        do {
            datagrams.clear();
            running.values().forEach(each -> datagrams.addAll(each.drainOutbox()));
            captured.addAll(datagrams);
            Collections.shuffle(datagrams, random);
            datagrams.forEach(this::deliver);
        } while (!datagrams.isEmpty());
    }

    void deliver(Message datagram) {
        EndpointProtocol recipient = running.get(datagram.peer());
        if (recipient != null && random.nextDouble() >= loss) {
            assertThat(recipient.receive(datagram.payload())).isNull();
        }
    }

    /** Sends a message from each running endpoint to each other one, and returns the pairs whose message was lost. */
    List<String> brokenPairs() {
        var broken = new ArrayList<String>();
        running.forEach((from, sender) -> running.forEach((to, receiver) -> {
            byte[] packet = sender.encrypt(to, (from + to).getBytes(UTF_8));
            Message message = packet == null ? null : receiver.receive(packet);
            if (message != null) {
                assertThat(message.peer()).isEqualTo(from);
                assertThat(message.payload()).asString(UTF_8).isEqualTo(from + to);
            } else if (!from.equals(to)) {
                broken.add(from + to);
            }
        }));
        return broken;
    }

    void runWithoutLoss(int seconds) {
        for (int second = 0; second < seconds; second++) {
            assertThat(brokenPairs()).as("second %d", second).isEmpty();
            run(1);
        }
    }
}
