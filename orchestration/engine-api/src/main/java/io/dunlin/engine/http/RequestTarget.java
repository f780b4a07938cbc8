package io.dunlin.engine.http;

import io.dunlin.docker.engine.ApiVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The path and query of a request, in canonical form.
 *
 * <p>The host's engine is sent {@link #unversioned}, which is built from the same segments that were routed. No
 * spelling of a path can therefore mean one thing here and another to the engine.
 *
 * @param version the version prefix, if the path had one
 * @param segments the decoded, non-empty segments of the path after the version
 * @param rawQuery the query as it was sent, without the question mark
 * @param query the decoded query
 */
public record RequestTarget(
        Optional<ApiVersion> version, List<String> segments, String rawQuery, Map<String, List<String>> query) {
    private static final Pattern VERSION_PREFIX = Pattern.compile("v[0-9.]+");
    private static final Pattern SCHEME_AND_HOST = Pattern.compile("^https?://[^/?]*");
    private static final Pattern PRINTABLE = Pattern.compile("/[^\\x00-\\x20\\x7f]*");
    private static final Set<String> SWARM_RESOURCES =
            Set.of("swarm", "nodes", "services", "tasks", "secrets", "configs");
    private static final int MAX_QUERY_PARAMETERS = 4096;

    /**
     * Parses the target of a request line.
     *
     * @throws ApiException if it is malformed
     */
    public static RequestTarget parse(String uri) {
        String target = SCHEME_AND_HOST.matcher(uri).replaceFirst("");
        if (!PRINTABLE.matcher(target).matches()) {
            throw ApiException.badRequest("invalid request target: expected a path such as /v1.44/services");
        }
        var decoder = new QueryStringDecoder(target, StandardCharsets.UTF_8, true, MAX_QUERY_PARAMETERS, true);
        List<String> segments;
        Map<String, List<String>> query;
        try {
            segments = new ArrayList<>(List.of(decoder.path().split("/", -1)));
            query = decoder.parameters();
        } catch (IllegalArgumentException e) {
            // The cause quotes the query, which may hold build arguments.
            throw ApiException.badRequest("invalid request target: expected two hex digits after each %");
        }
        segments.removeIf(String::isEmpty);
        Optional<ApiVersion> version = Optional.empty();
        if (startsWithVersion(segments)) {
            String text = segments.removeFirst().substring(1);
            version = Optional.of(ApiVersion.parse(text)
                    .orElseThrow(() ->
                            ApiException.badRequest("invalid API version " + text + ": expected one such as 1.44")));
        }
        if (segments.contains(".") || segments.contains("..") || startsWithVersion(segments)) {
            throw ApiException.badRequest("invalid path: expected at most one version, and no \".\" or \"..\"");
        }
        return new RequestTarget(version, List.copyOf(segments), decoder.rawQuery(), query);
    }

    private static boolean startsWithVersion(List<String> segments) {
        return !segments.isEmpty()
                && VERSION_PREFIX.matcher(segments.getFirst()).matches();
    }

    /** Escapes text for use as a path segment or as the value of a query parameter. */
    public static String escape(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Returns whether this is an endpoint that only a swarm has. */
    public boolean isAboutSwarm() {
        return !segments.isEmpty() && SWARM_RESOURCES.contains(segments.getFirst());
    }

    /** Returns the escaped path, without the version and the query. */
    public String path() {
        return segments.stream().map(RequestTarget::escape).collect(Collectors.joining("/", "/", ""));
    }

    /** Returns the escaped path and query, without the version. */
    public String unversioned() {
        return rawQuery.isEmpty() ? path() : path() + "?" + rawQuery;
    }
}
