package io.dunlin.cluster.state;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The encoded specification of a task. Managers parse only its two header lines, each of which is optional:
 *
 * <pre>
 * secrets db-password config:nginx.conf
 * v7 front,www,web back
 * {"kind": ...}
 * </pre>
 *
 * <p>The first line names the task's secrets. The second line marks an extended specification, and lists its networks,
 * each followed by its aliases; these names are percent-encoded. A node whose version does not know a line cannot parse
 * the specification, so it never runs a task without some of its settings.
 *
 * @param secrets the names of the secrets, configs and registry credentials, which contain no white space
 * @param networks the task's networks, starting with the service's own; empty if the task is only in the service's
 *     own network and has no aliases
 * @param isExtended whether the specification needs {@link ClusterState#EXTENDED_LEVEL}. This is implied if it has
 *     networks, configs or registry credentials
 * @param forNodes the rest of the specification, which only nodes parse
 */
public record EncodedTaskSpec(List<String> secrets, List<Network> networks, boolean isExtended, String forNodes) {
    private static final String SECRETS_PREFIX = "secrets ";
    private static final String EXTENDED_PREFIX = "v7 ";

    /**
     * A network that a task is attached to.
     *
     * @param name the network's name or ID
     * @param aliases the additional DNS names of the service in that network
     */
    public record Network(String name, List<String> aliases) {
        public Network {
            aliases = List.copyOf(aliases);
        }

        private String text() {
            return Stream.concat(Stream.of(name), aliases.stream())
                    .map(word -> URLEncoder.encode(word, StandardCharsets.UTF_8))
                    .collect(Collectors.joining(","));
        }

        private static Network of(String text) {
            List<String> words =
                    Arrays.stream(text.split(",", -1)).map(Network::decode).toList();
            return new Network(words.getFirst(), words.subList(1, words.size()));
        }

        private static String decode(String word) {
            try {
                return URLDecoder.decode(word, StandardCharsets.UTF_8);
            } catch (IllegalArgumentException _) {
                return word; // The state machine must accept any text, so an invalid escape is taken literally.
            }
        }
    }

    public EncodedTaskSpec {
        secrets = List.copyOf(secrets);
        networks = List.copyOf(networks);
        isExtended |= !networks.isEmpty() || secrets.stream().anyMatch(SecretEntry::isExtendedName);
    }

    /** Creates a specification for the service's own network. */
    public EncodedTaskSpec(List<String> secrets, String forNodes) {
        this(secrets, List.of(), false, forNodes);
    }

    /** Parses the string representation returned by {@link #text}. Any text is accepted. */
    public static EncodedTaskSpec of(String text) {
        int secretsEnd = secretsEnd(text);
        int headerEnd = lineEnd(text, secretsEnd, EXTENDED_PREFIX);
        List<Network> networks = headerEnd == secretsEnd
                ? List.of()
                : Arrays.stream(text.substring(secretsEnd + EXTENDED_PREFIX.length(), headerEnd - 1)
                                .split(" "))
                        .filter(word -> !word.isEmpty())
                        .map(Network::of)
                        .toList();
        return new EncodedTaskSpec(secretsOf(text), networks, headerEnd > secretsEnd, text.substring(headerEnd));
    }

    /** Returns the names in the first header line, without copying the rest of the text. */
    static List<String> secretsOf(String text) {
        int end = secretsEnd(text);
        return end == 0
                ? List.of()
                : List.of(text.substring(SECRETS_PREFIX.length(), end - 1).split(" "));
    }

    private static int secretsEnd(String text) {
        return lineEnd(text, 0, SECRETS_PREFIX);
    }

    /** Returns the offset after the line at {@code start}, or {@code start} if no line with the prefix is there. */
    private static int lineEnd(String text, int start, String prefix) {
        return text.startsWith(prefix, start) ? Math.max(start, text.indexOf('\n', start) + 1) : start;
    }

    /** Returns the lowest state format level that the swarm and a node need to run a task with this specification. */
    public static int minLevel(String text) {
        int secretsEnd = secretsEnd(text);
        List<String> secrets = secretsOf(text);
        if (lineEnd(text, secretsEnd, EXTENDED_PREFIX) > secretsEnd
                || secrets.stream().anyMatch(SecretEntry::isExtendedName)) {
            return ClusterState.EXTENDED_LEVEL;
        }
        return secrets.isEmpty() ? ClusterState.TASKS_LEVEL : ClusterState.SECRETS_LEVEL;
    }

    public String text() {
        String secretsLine = secrets.isEmpty() ? "" : SECRETS_PREFIX + String.join(" ", secrets) + "\n";
        String networksLine = isExtended
                ? networks.stream().map(Network::text).collect(Collectors.joining(" ", EXTENDED_PREFIX, "\n"))
                : "";
        return secretsLine + networksLine + forNodes;
    }
}
