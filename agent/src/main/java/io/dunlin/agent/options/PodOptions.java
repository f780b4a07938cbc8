package io.dunlin.agent.options;

import io.dunlin.agent.log.Console;
import io.dunlin.common.text.Excerpt;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.AccessPolicy;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.MemberValues;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The validated options of the mode {@code kubernetes}. Parsing touches neither files nor the network.
 *
 * @param isStrict whether the pod serves only members and itself
 * @param directory where the pod's projected volume is mounted
 * @param podAddress the pod's IP address, or an empty string if the variable is missing
 * @param isOnHostNetwork whether the pod has its node's address
 * @param policy the access rules of this pod
 * @param openPorts the ports on which a strict pod still serves outsiders
 * @param acknowledgedPorts the servers' ports whose clear text is no problem
 * @param probes the requests that a strict pod answers for anyone, each as {@code PORT/PATH}
 * @param warnings one line for each {@linkplain IgnoredSettings ignored setting}, such as an option of the other mode
 */
public record PodOptions(
        boolean isStrict,
        Path directory,
        String podAddress,
        boolean isOnHostNetwork,
        AccessPolicy policy,
        Set<Integer> openPorts,
        Set<Integer> acknowledgedPorts,
        Set<String> probes,
        Optional<String> service,
        Optional<HostPort> statusPort,
        Console.Level log,
        List<String> warnings) {
    /** Begins the flag of this mode. There is no such variable, so that no existing JVM changes its mode by accident. */
    private static final String PREFIX = "kubernetes=";

    private static final String POD_IP = "DUNLIN_POD_IP";
    private static final String NODE_IP = "DUNLIN_NODE_IP";
    private static final String DIRECTORY = "DUNLIN_POD_DIRECTORY";
    private static final String PROBE = "DUNLIN_PROBE";
    static final String UNENCRYPTED_PORT = "DUNLIN_UNENCRYPTED_PORT";

    /** The variables that only this mode has. A JVM with its own agent gets them from the label too. */
    static final Set<String> VARIABLES = Set.of(POD_IP, NODE_IP, DIRECTORY, PROBE, UNENCRYPTED_PORT);

    private static final Set<Option> SUPPORTED = Set.of(
            Option.ALLOW_FROM, Option.ALLOW_MODE, Option.HOST_PORT, Option.SERVICE, Option.STATUS_PORT, Option.LOG);

    public static boolean isRequested(String flag) {
        return flag.startsWith(PREFIX);
    }

    /**
     * Parses a flag that {@linkplain #isRequested requests} this mode, and the environment variables.
     *
     * @param properties the names of the system properties
     * @throws BadInput if a value is invalid
     */
    public static PodOptions parse(String flag, Map<String, String> environment, Set<String> properties) {
        String[] parts = flag.substring(PREFIX.length()).split(",", 2);
        var values = new OptionValues(parts.length == 2 ? parts[1] : "", environment);
        String address = environment.getOrDefault(POD_IP, "").strip();
        return new PodOptions(
                BadInput.validated("option kubernetes: ", () -> OptionValues.isFirst(parts[0], "strict", "permissive")),
                Path.of(environment.getOrDefault(DIRECTORY, "/etc/dunlin-pod")),
                address,
                address.equals(environment.get(NODE_IP)),
                AccessOptions.policy(values),
                Set.copyOf(values.all(Option.HOST_PORT, HostOptions::port)),
                BadInput.validated(
                        UNENCRYPTED_PORT + ": ", () -> ports(environment.getOrDefault(UNENCRYPTED_PORT, ""))),
                BadInput.validated(PROBE + ": ", () -> probes(environment.getOrDefault(PROBE, ""))),
                values.one(Option.SERVICE, text -> MemberValues.hostName("service", text)),
                values.one(Option.STATUS_PORT, AgentOptions::listenAddress),
                values.one(Option.LOG, AgentOptions::level).orElse(Console.Level.WARN),
                IgnoredSettings.find(values, SUPPORTED, environment, properties));
    }

    private static Set<Integer> ports(String text) {
        var ports = new HashSet<Integer>();
        for (String word : words(text, "[\\h\\v,]+")) {
            String[] ends = word.split("-", 2);
            int first = HostOptions.port(ends[0]);
            int last = HostOptions.port(ends[ends.length - 1]);
            if (last < first) {
                throw new IllegalArgumentException(
                        "invalid range \"" + Excerpt.of(word) + "\": expected the lower port first");
            }
            IntStream.rangeClosed(first, last).forEach(ports::add);
        }
        return Set.copyOf(ports);
    }

    /**
     * Spaces separate the probes, and so do commas, as in the other variables. A path may contain a comma too, so a word whose
     * comma precedes a port also counts as a whole.
     */
    private static Set<String> probes(String text) {
        var probes = new HashSet<String>();
        for (String word : words(text, ",?[\\h\\v]+")) {
            for (String probe : words(word, ",(?=\\d{1,5}/)")) {
                if (!probe.matches("[1-9]\\d*/.*")) {
                    throw new IllegalArgumentException(
                            "invalid probe \"" + Excerpt.of(probe) + "\": expected PORT/PATH, as in 8080/health");
                }
                var _ = HostOptions.port(probe.substring(0, probe.indexOf('/')));
                probes.add(probe);
            }
            probes.add(word);
        }
        return Set.copyOf(probes);
    }

    private static List<String> words(String text, String separator) {
        return Arrays.stream(text.split(separator))
                .filter(word -> !word.isEmpty())
                .toList();
    }
}
