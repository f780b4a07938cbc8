package io.dunlin.node.state.addresses;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Removes each safeguard from the protocol's source in turn, and checks that a {@link Scenario} then fails. */
@Tag("slow")
@EnabledForJreRange(minVersion = 25, disabledReason = "compiles the module's source")
class SafeguardsTest {
    private static final String PACKAGE = SafeguardsTest.class.getPackageName();
    private static final Path SOURCES = Path.of("src/main/java", PACKAGE.replace('.', '/'));
    private static final int MAX_SEEDS = 300;

    /** A rule, the text that implements it and its replacement, and the failure that a scenario must then show. */
    record Removal(String rule, String file, String text, String replacement, Scenario scenario, String failure) {
        @Override
        public String toString() {
            return rule;
        }
    }

    static List<Removal> removals() {
        return List.of(
                new Removal(
                        "lists are relayed",
                        "Messenger",
                        "isListDifferent ? roster.list() : List.of()",
                        "List.of()",
                        Scenario.CHAOS,
                        "duplicate"),
                new Removal(
                        "a restart keeps the list of hosts",
                        "Roster",
                        "stored.forEach(this::merge);",
                        "",
                        Scenario.CHAOS_WITH_LOST_DISKS,
                        "two shares"),
                new Removal(
                        "only the first seed bootstraps alone",
                        "Bootstrap",
                        "context.cluster().isFirstSeed() &&",
                        "",
                        Scenario.CHAOS,
                        "duplicate"),
                new Removal(
                        "a new host waits before it bootstraps",
                        "Bootstrap",
                        "now >= context.times().bootstrapDelay()",
                        "true",
                        Scenario.ROLLING_LOST_DISKS,
                        "old workload"),
                new Removal(
                        "answers belong to their round",
                        "Round",
                        "message.round() != id ||",
                        "",
                        Scenario.CHAOS,
                        "duplicate"),
                new Removal(
                        "answers belong to their incarnation",
                        "Round",
                        "&& answer.incarnation() == peer.incarnation && answer.epoch() == peer.epoch()",
                        "",
                        Scenario.OVERTAKEN_CLAIM,
                        "two shares"),
                new Removal(
                        "messages show the claim",
                        "Allocator",
                        "proposal == null ? AddressSet.EMPTY : proposal.claim()",
                        "AddressSet.EMPTY",
                        Scenario.CHAOS,
                        "two shares"),
                new Removal(
                        "claims are remembered",
                        "Allocator",
                        "views.claimed()",
                        "AddressSet.EMPTY",
                        Scenario.OVERTAKEN_CLAIM,
                        "two shares"),
                new Removal(
                        "a claim needs every host",
                        "Allocator",
                        "round.hasExpired() || done.isTransfer()",
                        "round.hasExpired()",
                        Scenario.CHAOS,
                        "two shares"),
                new Removal(
                        "a takeover waits",
                        "Unowned",
                        "isTakeoverDelayed() ? AddressSet.EMPTY : wanted()",
                        "wanted()",
                        Scenario.CHAOS,
                        "duplicate"),
                new Removal(
                        "a transfer is stored first",
                        "Share",
                        "!context.store().trySync()",
                        "false",
                        Scenario.CRASH_AFTER_TRANSFER,
                        "duplicate"),
                new Removal(
                        "subnets must not clash",
                        "Opening",
                        "!exists(best) && clashes(proposed)",
                        "false",
                        Scenario.TOGETHER,
                        "names"),
                new Removal(
                        "a service has one virtual IP",
                        "Requests",
                        "!isOwn || states.stream().anyMatch(state -> isFor(state.binding(), request.holder))",
                        "!isOwn",
                        Scenario.TOGETHER,
                        "names"),
                new Removal(
                        "a virtual IP leaves the share",
                        "Share",
                        "lose(holding.numbers());",
                        "",
                        Scenario.SERVICE_OUTLIVES_ITS_FIRST_HOST,
                        "duplicate"),
                new Removal(
                        "a virtual IP is confirmed",
                        "Requests",
                        "proposed.number() == declared.number()",
                        "true",
                        Scenario.STALE_VIRTUAL_IP,
                        "duplicate"),
                new Removal(
                        "a device's address is claimed",
                        "Requests",
                        "free.get().contains(request.previous) ? request.previous : AddressSet.NONE",
                        "request.previous",
                        Scenario.DEVICE_RETURNS_LATE,
                        "duplicate"),
                new Removal(
                        "announced addresses are not claimed",
                        "Allocator",
                        "settings.excluded().plus(sightings.announced(id.vni()))",
                        "settings.excluded()",
                        Scenario.ROLLING_LOST_DISKS,
                        "old workload"),
                new Removal(
                        "a JVM's address is skipped",
                        "Allocator",
                        ".minus(share.inQuarantine()).minus(sightings.announced(id.vni()))",
                        ".minus(share.inQuarantine())",
                        Scenario.CHAOS_WITH_JVMS,
                        "announced address"),
                new Removal(
                        "a missing host's addresses wait an hour",
                        "Sightings",
                        "isWithdrawn ||",
                        "true ||",
                        Scenario.PARTITION_WITH_A_FULL_SUBNET,
                        "old workload"),
                new Removal(
                        "overlaps are removed",
                        "Allocator",
                        "share.surrender(taken);",
                        "",
                        Scenario.PARTITION_WITH_A_FULL_SUBNET,
                        "lasting overlap"),
                new Removal(
                        "the removal of an overlap is stored",
                        "Allocator",
                        "share.surrender(taken);",
                        "share.lose(taken);",
                        Scenario.CRASH_AFTER_CHECK,
                        "duplicate"),
                new Removal(
                        "an abandoned share is stored",
                        "Allocator",
                        "share.surrender(subnet);",
                        "share.lose(subnet);",
                        Scenario.CRASH_AFTER_MERGE,
                        "duplicate"),
                new Removal(
                        "a check covers a pending transfer",
                        "Allocator",
                        "proposal = proposal.without(taken);",
                        "",
                        Scenario.TRANSFER_OUTLASTS_CHECK,
                        "two shares"),
                new Removal(
                        "a returning host is checked",
                        "Roster",
                        "returnedIn = ++epoch; digest = 0;",
                        "",
                        Scenario.QUIET_RETURN,
                        "lasting overlap"),
                new Removal(
                        "a paused host checks",
                        "Roster",
                        "clock.onPause(this::distrustAll);",
                        "",
                        Scenario.LONG_PAUSE,
                        "collision"),
                new Removal(
                        "the earlier bootstrap time wins",
                        "Allocator",
                        "new Precedence(context.messenger().bootstrapTime(),",
                        "new Precedence(1,",
                        Scenario.BOOTSTRAPPED_AGAIN,
                        "old workload"),
                new Removal(
                        "two sides use different windows",
                        "Roster",
                        "return mixed ^ mixed >>> 29;",
                        "return name.isEmpty() ? mixed : number;",
                        Scenario.PARTITION,
                        "collision"),
                new Removal(
                        "two sides derive a subnet from the name",
                        "SubnetSearch",
                        "maybeSplit ?",
                        "false ?",
                        Scenario.PARTITION,
                        "names"),
                new Removal(
                        "a takeover begins before the last address",
                        "Unowned",
                        "isShort || isLow()",
                        "isShort",
                        Scenario.BUSY_REPLACEMENT,
                        "wait"));
    }

    @ParameterizedTest
    @MethodSource("removals")
    void aScenarioFailsWithoutIt(Removal removal, @TempDir Path directory) throws Exception {
        String source = Files.readString(SOURCES.resolve(removal.file() + ".java"));
        // The formatter may have broken the text into lines.
        var text = Pattern.compile(removal.text()
                .replace(" ", "")
                .chars()
                .mapToObj(c -> Pattern.quote(Character.toString(c)))
                .collect(Collectors.joining("\\s*")));
        assertThat(text.matcher(source).results()).as(removal.text()).hasSize(1);
        Path changed = Files.writeString(
                directory.resolve(removal.file() + ".java"),
                text.matcher(source).replaceFirst(Matcher.quoteReplacement(removal.replacement())));
        String classPath = System.getProperty("java.class.path");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-encoding",
                                "UTF-8",
                                "-cp",
                                classPath,
                                "-d",
                                directory.toString(),
                                changed.toString()))
                .isZero();

        Method failures = new ChangedPackage(directory)
                .loadClass(Scenario.class.getName())
                .getDeclaredMethod("failures", String.class, long.class);
        failures.setAccessible(true);
        long seed = 1;
        int maxSeeds = removal.scenario().name().startsWith("CHAOS") ? MAX_SEEDS : MAX_SEEDS / 10;
        while (seed <= maxSeeds
                && !((Set<?>) failures.invoke(null, removal.scenario().name(), seed)).contains(removal.failure())) {
            seed++;
        }
        System.out.println("without \"" + removal + "\": seed " + seed);
        assertThat(seed)
                .as("the first seed that shows \"%s\"", removal.failure())
                .isLessThanOrEqualTo(maxSeeds);
    }

    /** Defines the classes of this package anew, and prefers those in a directory. */
    private static final class ChangedPackage extends ClassLoader {
        private final Path directory;

        ChangedPackage(Path directory) {
            super(SafeguardsTest.class.getClassLoader());
            this.directory = directory;
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null || !name.startsWith(PACKAGE + ".")) {
                return loaded != null ? loaded : super.loadClass(name, resolve);
            }
            String file = name.replace('.', '/') + ".class";
            try (InputStream in = Files.exists(directory.resolve(file))
                    ? Files.newInputStream(directory.resolve(file))
                    : getParent().getResourceAsStream(file)) {
                byte[] bytes = in.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }
}
