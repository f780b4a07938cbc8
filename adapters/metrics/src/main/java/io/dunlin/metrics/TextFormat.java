package io.dunlin.metrics;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A text exposition format for metrics scrapers. */
public enum TextFormat {
    /** OpenMetrics 1.0. */
    OPENMETRICS("application/openmetrics-text", "application/openmetrics-text; version=1.0.0; charset=utf-8"),
    /** The classic Prometheus text format 0.0.4, which every scraper supports. */
    PROMETHEUS("text/plain", "text/plain; version=0.0.4; charset=utf-8");

    private static final String ANY = "*/*";

    private final String mediaType;
    private final String contentType;

    TextFormat(String mediaType, String contentType) {
        this.mediaType = mediaType;
        this.contentType = contentType;
    }

    /** Returns the value for the HTTP Content-Type header. */
    public String contentType() {
        return contentType;
    }

    /**
     * Returns the format that a client prefers, which is {@link #PROMETHEUS} unless the client explicitly accepts
     * OpenMetrics.
     *
     * @param accept the value of the HTTP Accept header (RFC 9110 section 12.5.1), or null if there was none
     */
    public static TextFormat accepted(@Nullable String accept) {
        if (accept == null) {
            return PROMETHEUS;
        }
        double open = 0;
        double plain = 0;
        for (String range : accept.toLowerCase(Locale.ROOT).split(",", -1)) {
            String[] parts = range.split(";", -1);
            String type = parts[0].strip();
            if (type.equals(OPENMETRICS.mediaType)) {
                open = Math.max(open, quality(parts));
            } else if (type.equals(PROMETHEUS.mediaType) || type.equals("text/*") || type.equals(ANY)) {
                plain = Math.max(plain, quality(parts));
            }
        }
        return open > 0 && open >= plain ? OPENMETRICS : PROMETHEUS;
    }

    private static double quality(String[] parts) {
        for (int i = 1; i < parts.length; i++) {
            String parameter = parts[i].strip();
            if (parameter.startsWith("q=")) {
                try {
                    return Double.parseDouble(parameter.substring(2));
                } catch (NumberFormatException e) {
                    return 0;
                }
            }
        }
        return 1;
    }
}
