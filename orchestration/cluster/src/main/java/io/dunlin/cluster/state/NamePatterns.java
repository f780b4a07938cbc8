package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The endpoint names that a scoped token reserves. A pattern is a name, or the beginning of one followed by {@code *}. The
 * case of a name does not matter.
 *
 * @param all the patterns, in lower case and sorted
 */
public record NamePatterns(List<String> all) {
    public static final NamePatterns NONE = new NamePatterns(List.of());

    private static final String WILDCARD = "*";

    public NamePatterns {
        all = all.stream().map(NamePatterns::lowerCase).distinct().sorted().toList();
    }

    public static NamePatterns unionOf(Stream<NamePatterns> parts) {
        return new NamePatterns(parts.flatMap(part -> part.all.stream()).toList());
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    /** Returns whether a pattern matches an endpoint's name. The name may end with that of its network, as it may in DNS. */
    public boolean matches(String endpoint, String network) {
        if (all.isEmpty()) {
            return false;
        }
        String name = lowerCase(endpoint);
        String suffix = "." + lowerCase(network);
        String plain = name.endsWith(suffix) ? name.substring(0, name.length() - suffix.length()) : name;
        return all.stream().anyMatch(pattern -> includes(pattern, name) || includes(pattern, plain));
    }

    /** Returns one of these patterns that has a name in common with one of the others. */
    Optional<String> overlap(NamePatterns others) {
        return all.stream()
                .filter(own -> others.all.stream().anyMatch(other -> includes(own, other) || includes(other, own)))
                .findFirst();
    }

    /** Returns whether a pattern matches a name, or everything that another pattern matches. */
    private static boolean includes(String pattern, String text) {
        return pattern.endsWith(WILDCARD)
                ? text.regionMatches(0, pattern, 0, pattern.length() - WILDCARD.length())
                : text.equals(pattern);
    }

    private static String lowerCase(String text) {
        return text.toLowerCase(Locale.ROOT);
    }

    public void write(ByteWriter out) {
        out.list(all, ByteWriter::string);
    }

    public static NamePatterns read(ByteReader in) {
        List<String> stored = in.list(ByteReader::string);
        var patterns = new NamePatterns(stored);
        if (!patterns.all.equals(stored)) {
            throw new MalformedBytesException("the endpoint names of a token are out of order");
        }
        return patterns;
    }
}
