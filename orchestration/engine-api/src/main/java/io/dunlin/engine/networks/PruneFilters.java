package io.dunlin.engine.networks;

import io.dunlin.common.text.GoDuration;
import io.dunlin.engine.http.ApiException;
import io.dunlin.engine.http.Filters;
import io.dunlin.engine.http.Request;
import io.dunlin.engine.json.DockerTime;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;

/** The filters of {@code POST /networks/prune}. */
final class PruneFilters {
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
        try {
            if (text.matches(".*[hms]")) {
                return now.minus(GoDuration.parse(text, GoDuration.MAX));
            }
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
        } catch (DateTimeException | IllegalArgumentException e) {
            throw new ApiException(
                    400,
                    "invalid filter 'until': expected a duration such as 24h, an RFC 3339 time or Unix seconds",
                    e);
        }
    }
}
