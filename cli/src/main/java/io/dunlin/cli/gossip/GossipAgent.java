package io.dunlin.cli.gossip;

import io.dunlin.gossip.Gossip;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.GossipListener;
import io.dunlin.gossip.GossipStats;
import io.dunlin.gossip.Member;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.gossip.wire.internal.Message.Versions;
import io.dunlin.node.syntax.TypedAddress;
import io.dunlin.node.syntax.files.KeyFileReader;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Reader;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/** A gossip member that prints cluster events and executes commands read from its input. */
public final class GossipAgent {
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(5);
    private static final String COMMANDS =
            "broadcast TEXT, send NAME TEXT, reliable NAME TEXT, meta TEXT, join HOST:PORT…,"
                    + " keyring add|use|remove KEY, keyring list, stats, leave";

    private final Gossip gossip;
    private final EventLines events;
    private final AtomicBoolean left = new AtomicBoolean();
    private final CountDownLatch closed = new CountDownLatch(1);

    /**
     * Starts the gossip member and joins the cluster through the configured seed addresses.
     *
     * @throws BadInput if the listen address cannot be bound
     */
    public static GossipAgent start(GossipConfig config, PrintWriter out) {
        var events = new EventLines(out);
        try {
            // start without seeds and join afterwards, so that the result of the join can be reported
            GossipConfig withoutSeeds = config.seeds(List.of());
            var agent = new GossipAgent(Gossip.start(withoutSeeds, new EventPrinter(events)), events);
            events.event("ready")
                    .with("addr", HostPort.text(agent.gossip.local().address()))
                    .emit();
            if (!config.seeds().isEmpty()) {
                agent.join(config.seeds());
            }
            return agent;
        } catch (IOException | IllegalArgumentException e) {
            throw new BadInput(OneLine.of(e), e);
        }
    }

    private GossipAgent(Gossip gossip, EventLines events) {
        this.gossip = gossip;
        this.events = events;
    }

    private record EventPrinter(EventLines events) implements GossipListener {
        @Override
        public void joined(Member member) {
            print("join", member);
        }

        @Override
        public void updated(Member member) {
            print("update", member);
        }

        @Override
        public void left(Member member) {
            print("leave", member);
        }

        @Override
        public void failed(Member member) {
            print("leave", member);
        }

        private void print(String kind, Member member) {
            Versions versions = member.versions();
            events.event(kind)
                    .with("name", member.name())
                    .with("addr", HostPort.text(member.address()))
                    .with("meta", member.meta())
                    .with("state", stateOnTheWire(member.state()))
                    .with(
                            "versions",
                            List.of(
                                    versions.protocolMin(),
                                    versions.protocolMax(),
                                    versions.protocol(),
                                    versions.delegateMin(),
                                    versions.delegateMax(),
                                    versions.delegate()))
                    .emit();
        }

        private static int stateOnTheWire(Member.State state) {
            return switch (state) {
                case ALIVE -> 0;
                case SUSPECT -> 1;
                case DEAD -> 2;
                case LEFT -> 3;
            };
        }

        @Override
        public void message(Bytes data) {
            events.event("msg").with("data", data).emit();
        }
    }

    /** Prints the member list once a second until the agent is closed. */
    public void run() throws InterruptedException {
        while (!closed.await(1, TimeUnit.SECONDS)) {
            events.event("members")
                    .with(
                            "list",
                            gossip.liveMembers().stream()
                                    .sorted(Comparator.comparing(Member::name))
                                    .map(member -> member.name() + "=" + HostPort.text(member.address()))
                                    .toList())
                    .with("health", gossip.stats().health())
                    .emit();
        }
    }

    /** Executes one command per line of {@code input}. The agent keeps running after the end of the input. */
    public void execute(Reader input) {
        try (var lines = new BufferedReader(input)) {
            for (String line = lines.readLine(); line != null && closed.getCount() > 0; line = lines.readLine()) {
                execute(line.strip());
            }
        } catch (IOException e) {
            reject("standard input", e);
        }
    }

    private void execute(String line) {
        String[] words = line.split(" +", 2);
        String rest = words.length > 1 ? words[1] : "";
        try {
            switch (words[0]) {
                case "" -> {}
                case "broadcast" -> broadcast(rest);
                case "send" -> send(words(rest, 2, "send NAME TEXT"));
                case "reliable" -> sendReliably(words(rest, 2, "reliable NAME TEXT"));
                case "meta" -> gossip.updateMeta(Bytes.utf8(rest));
                case "join" ->
                    join(List.of(rest.split(" +", -1)).stream()
                            .map(seed -> TypedAddress.parse(seed, GossipConfig.DEFAULT_PORT))
                            .toList());
                case "keyring" -> keyring(rest);
                case "stats" -> printStats();
                case "leave" -> close();
                default -> reject("", new BadInput("unknown command: expected one of " + COMMANDS));
            }
        } catch (BadInput | IllegalArgumentException | IllegalStateException e) {
            reject(words[0], e);
        }
    }

    /** Reports a failed command. The arguments are omitted because they may contain a key. */
    private void reject(String command, Throwable failure) {
        events.event("refused")
                .with("command", command)
                .with("err", OneLine.of(failure))
                .emit();
    }

    private static String[] words(String line, int number, String allowed) {
        String[] words = line.split(" +", number);
        if (words.length < number) {
            throw new BadInput("too few arguments: expected " + allowed);
        }
        return words;
    }

    private void broadcast(String text) {
        if (!gossip.broadcast(Bytes.utf8(text))) {
            throw new BadInput("too many broadcasts are queued: try again");
        }
    }

    private void send(String[] nameAndText) {
        String name = nameAndText[0];
        if (gossip.member(name).isEmpty()) {
            throw new BadInput("no member \"" + OneLine.of(name) + "\"");
        }
        gossip.send(name, Bytes.utf8(nameAndText[1]));
    }

    private void sendReliably(String[] nameAndText) {
        String name = nameAndText[0];
        var _ = gossip.sendReliably(name, Bytes.utf8(nameAndText[1])).whenComplete((delivery, failure) -> {
            if (delivery != Gossip.Delivery.DELIVERED) {
                String outcome =
                        delivery == null ? "closed" : delivery.toString().toLowerCase(Locale.ROOT);
                reject("reliable", new BadInput("to \"" + OneLine.of(name) + "\": " + outcome.replace('_', ' ')));
            }
        });
    }

    private void join(List<HostPort> seeds) {
        var _ = gossip.join(seeds).whenComplete((joined, failure) -> {
            if (failure == null) {
                events.event("joined")
                        .with("n", joined.answered())
                        .with("err", String.join("; ", joined.errors()))
                        .emit();
            }
        });
    }

    private void keyring(String rest) {
        KeyRing ring = gossip.keyRing()
                .orElseThrow(() -> new BadInput("encryption is not enabled: start the agent with --key-file"));
        String[] words = rest.split(" +", -1);
        if (words.length == 2) {
            byte[] key = BadInput.validated(() -> KeyFileReader.key("the key", words[1]));
            KeyRing.Outcome outcome = switch (words[0]) {
                case "add" -> ring.install(key);
                case "use" -> ring.use(key);
                case "remove" -> ring.remove(key);
                default -> throw new BadInput("expected keyring add|use|remove KEY or keyring list");
            };
            switch (outcome) {
                case DONE, UNCHANGED -> {}
                case UNKNOWN_KEY -> throw new BadInput("the key is not in the keyring: add it first");
                case PRIMARY_KEY ->
                    throw new BadInput(
                            "cannot remove the primary key: select another primary key with keyring use first");
                case FULL ->
                    throw new BadInput("the keyring is full with " + KeyRing.MAX_KEYS + " keys: remove one first");
            }
        } else if (!rest.equals("list")) {
            throw new BadInput("expected keyring add|use|remove KEY or keyring list");
        }
        events.event("keyring")
                .with("keys", ring.keys().stream().map(KeyRing.Key::fingerprint).toList())
                .emit();
    }

    private void printStats() {
        GossipStats stats = gossip.stats();
        Map<String, Long> transport = new TreeMap<>();
        stats.transport()
                .forEach((counter, count) ->
                        transport.put(counter.name().toLowerCase(Locale.ROOT).replace('_', '-'), count));
        Map<String, Long> drops = new TreeMap<>();
        stats.drops()
                .forEach((reason, count) ->
                        drops.put(reason.toLowerCase(Locale.ROOT).replace('_', '-'), count));
        events.event("stats")
                .with("transport", transport)
                .with("drops", drops)
                .with("health", stats.health())
                .emit();
    }

    /**
     * Leaves the cluster, prints the final event and makes {@link #run} return. Thread-safe and idempotent; a
     * concurrent call blocks until the first has finished.
     */
    public void close() {
        try {
            if (!left.compareAndSet(false, true)) {
                closed.await();
                return;
            }
            String failure = "";
            try {
                gossip.leave(LEAVE_TIMEOUT).get(2 * LEAVE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            } catch (ExecutionException | CompletionException | TimeoutException e) {
                failure = OneLine.of(e);
            }
            gossip.close();
            events.event("leaving").with("err", failure).emit();
            events.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        closed.countDown();
    }
}
