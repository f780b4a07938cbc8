package io.dunlin.engine.networks;

import io.dunlin.engine.http.ApiException;
import io.dunlin.engine.http.Filters;
import io.dunlin.engine.http.Request;
import io.dunlin.engine.json.DockerTime;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The filters of {@code POST /networks/prune}. */
final class PruneFilters {
    private static final Pattern DURATION_PART = Pattern.compile("([0-9]{1,9}(?:\\.[0-9]{1,9})?)(ms|s|m|h)");
    private static final Pattern DURATION = Pattern.compile("(?:" + DURATION_PART + "){1,4}");

    private final Filters filters;
    private final Instant until;

    /**
     * Reads the filters of a request.
     *
     * @throws ApiException if a key or a value is invalid
     */
    PruneFilters(Request request, Instant now) {
        this.filters = request.filters("label", "label!", "until");
        List<String> times = filters.values("until");
        if (times.size() > 1) {
            throw ApiException.badRequest("invalid filter 'until': expected only one time");
        }
        this.until = times.isEmpty() ? Instant.MAX : parse(times.getFirst(), now);
    }

    boolean matches(Map<String, String> labels, Instant created) {
        return filters.matchesLabels("label", labels)
                && !(filters.has("label!") && filters.matchesLabels("label!", labels))
                && !created.isAfter(until);
    }

    private static Instant parse(String text, Instant now) {
        if (DURATION.matcher(text).matches()) {
            return now.minus(DURATION_PART
                    .matcher(text)
                    .results()
                    .map(PruneFilters::duration)
                    .reduce(Duration.ZERO, Duration::plus));
        }
        try {
            if (text.matches("[0-9.]+")) {
                return DockerTime.parseUnix(text);
            }
            if (text.matches("[^T]*T[0-9:.]*[Z+-].*")) {
                return OffsetDateTime.parse(text).toInstant();
            }
            LocalDateTime local = text.contains("T")
                    ? LocalDateTime.parse(text)
                    : LocalDate.parse(text).atStartOfDay();
            return local.atZone(ZoneId.systemDefault()).toInstant();
        } catch (DateTimeException e) {
            throw new ApiException(
                    400,
                    "invalid filter 'until': expected a duration such as 24h, an RFC 3339 time or Unix seconds",
                    e);
        }
    }

    private static Duration duration(MatchResult part) {
        long unitMillis = switch (part.group(2)) {
            case "h" -> 3_600_000;
            case "m" -> 60_000;
            case "s" -> 1_000;
            default -> 1;
        };
        return Duration.ofMillis((long) (Double.parseDouble(part.group(1)) * unitMillis));
    }
}
