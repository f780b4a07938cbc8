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
 * <p>The first line names the task's secrets. The second line gives the format level of an extended specification,
 * 7 or 8, and lists its networks, each followed by its aliases; these names are percent-encoded. A node whose version does
 * not know a line cannot parse the specification, so it never runs a task without some of its settings.
 *
 * @param secrets the names of the secrets, configs and registry credentials, which contain no white space
 * @param networks the task's networks, starting with the service's own; empty if the task is only in the service's
 *     own network and has no aliases
 * @param level the level in the second line, or 0 for no such line. Networks, configs and registry credentials imply
 *     {@link ClusterState#EXTENDED_LEVEL}
 * @param forNodes the rest of the specification, which only nodes parse
 */
public record EncodedTaskSpec(List<String> secrets, List<Network> networks, int level, String forNodes) {
    private static final String SECRETS_PREFIX = "secrets ";
    private static final int LEVEL_PREFIX_LENGTH =
            levelPrefix(ClusterState.EXTENDED_LEVEL).length();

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
        if (!networks.isEmpty() || secrets.stream().anyMatch(SecretEntry::isExtendedName)) {
            level = Math.max(level, ClusterState.EXTENDED_LEVEL);
        }
    }

    /** Creates a specification for the service's own network. */
    public EncodedTaskSpec(List<String> secrets, String forNodes) {
        this(secrets, List.of(), 0, forNodes);
    }

    /** Parses the string representation returned by {@link #text}. Any text is accepted. */
    public static EncodedTaskSpec of(String text) {
        int secretsEnd = secretsEnd(text);
        int level = levelAt(text, secretsEnd);
        int headerEnd = level == 0 ? secretsEnd : lineEnd(text, secretsEnd, levelPrefix(level));
        List<Network> networks = headerEnd == secretsEnd
                ? List.of()
                : Arrays.stream(text.substring(secretsEnd + LEVEL_PREFIX_LENGTH, headerEnd - 1)
                                .split(" "))
                        .filter(word -> !word.isEmpty())
                        .map(Network::of)
                        .toList();
        return new EncodedTaskSpec(secretsOf(text), networks, level, text.substring(headerEnd));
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

    private static String levelPrefix(int level) {
        return "v" + level + " ";
    }

    /** Returns the level in the line at {@code start}, or 0 if that is not a header line. */
    private static int levelAt(String text, int start) {
        for (int level = ClusterState.EXTENDED_LEVEL; level <= ClusterState.NEWEST_LEVEL; level++) {
            if (lineEnd(text, start, levelPrefix(level)) > start) {
                return level;
            }
        }
        return 0;
    }

    /** Returns the offset after the line at {@code start}, or {@code start} if no line with the prefix is there. */
    private static int lineEnd(String text, int start, String prefix) {
        return text.startsWith(prefix, start) ? Math.max(start, text.indexOf('\n', start) + 1) : start;
    }

    /** Returns the lowest state format level that the swarm and a node need to run a task with this specification. */
    public static int minLevel(String text) {
        int level = levelAt(text, secretsEnd(text));
        if (level > 0) {
            return level;
        }
        List<String> secrets = secretsOf(text);
        if (secrets.stream().anyMatch(SecretEntry::isExtendedName)) {
            return ClusterState.EXTENDED_LEVEL;
        }
        return secrets.isEmpty() ? ClusterState.TASKS_LEVEL : ClusterState.SECRETS_LEVEL;
    }

    public String text() {
        String secretsLine = secrets.isEmpty() ? "" : SECRETS_PREFIX + String.join(" ", secrets) + "\n";
        String networksLine = level > 0
                ? networks.stream().map(Network::text).collect(Collectors.joining(" ", levelPrefix(level), "\n"))
                : "";
        return secretsLine + networksLine + forNodes;
    }
}
