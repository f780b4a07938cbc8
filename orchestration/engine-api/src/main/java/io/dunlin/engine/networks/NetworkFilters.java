package io.dunlin.engine.networks;

import io.dunlin.engine.http.ApiException;
import io.dunlin.engine.http.Filters;
import io.dunlin.engine.http.Request;
import io.dunlin.swarm.SwarmNetwork;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** The filters of {@code GET /networks}, as they apply to swarm networks. The engine applies them to its own. */
final class NetworkFilters {
    private static final int MAX_PATTERN_LENGTH = 256;

    private final Filters filters;
    private final Optional<Boolean> dangling;

    /**
     * Reads the filters of a request.
     *
     * @throws ApiException if a key or a value is invalid
     */
    NetworkFilters(Request request) {
        this.filters = request.filters("dangling", "driver", "id", "label", "name", "scope", "type");
        if (!Set.of("builtin", "custom").containsAll(filters.values("type"))) {
            throw ApiException.badRequest("invalid filter 'type': expected builtin or custom");
        }
        List<String> values = filters.values("dangling");
        if (values.size() > 1 || !Set.of("true", "1", "false", "0").containsAll(values)) {
            throw ApiException.badRequest("invalid filter 'dangling': expected either true or false");
        }
        this.dangling = values.stream().findFirst().map(value -> value.equals("true") || value.equals("1"));
    }

    /** Returns false if no network of the engine can match, so that it need not be asked. */
    boolean mayMatchLocal() {
        return filters.matchesAny("scope", scope -> !scope.equals(NetworkJson.SCOPE));
    }

    boolean asksForUsage() {
        return dangling.isPresent();
    }

    boolean matches(SwarmNetwork network, boolean isUsed) {
        return filters.matches("driver", NetworkJson.DRIVER)
                && filters.matches("scope", NetworkJson.SCOPE)
                && filters.matches("type", "custom")
                && filters.matchesLabels("label", DriverOptions.labels(network))
                && filters.matchesAny("name", pattern -> isFound(pattern, network.name()))
                && filters.matchesAny("id", pattern -> isFound(pattern, network.id()))
                && dangling.map(wanted -> wanted != isUsed).orElse(true);
    }

    /** As in Docker, a value is a regular expression that may match any part, and an invalid one matches nothing. */
    private static boolean isFound(String pattern, String text) {
        try {
            return pattern.length() <= MAX_PATTERN_LENGTH
                    && Pattern.compile(pattern).matcher(new Metered(text)).find();
        } catch (PatternSyntaxException _) {
            return false;
        }
    }

    /** A text that limits how often it is read, because Java's matcher, unlike Go's, can take exponential time. */
    private static final class Metered implements CharSequence {
        private static final int MAX_READS = 100_000;

        private final String text;
        private int reads;

        Metered(String text) {
            this.text = text;
        }

        @Override
        public char charAt(int index) {
            if (++reads > MAX_READS) {
                throw ApiException.badRequest("invalid filter: the regular expression is too complex");
            }
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.subSequence(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
