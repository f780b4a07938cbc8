package io.dunlin.metrics;

/**
 * Writes metrics in the OpenMetrics 1.0 or Prometheus 0.0.4 text format. OpenMetrics differs in four ways: its metadata
 * lines omit a counter's {@code _total} suffix, it has {@code # UNIT} lines, it escapes quotes in help text, and it
 * ends with {@code # EOF}. Not thread-safe.
 */
final class MetricsText {
    /** The initial buffer capacity, enough for about two hundred series. */
    private static final int INITIAL_CAPACITY = 32 << 10;

    private final boolean isOpenMetrics;
    private final StringBuilder text = new StringBuilder(INITIAL_CAPACITY);

    MetricsText(TextFormat format) {
        this.isOpenMetrics = format == TextFormat.OPENMETRICS;
    }

    /**
     * Returns a sink for a metric's values. The metric's metadata lines are written together with its first value, so a
     * metric without values is omitted entirely.
     */
    Meter.Series begin(Meter<?> meter) {
        return new Meter.Series() {
            private boolean isDescribed;

            @Override
            public void add(double value, String... labels) {
                if (labels.length != meter.labels().size()) {
                    throw new IllegalArgumentException(meter.name() + " has labels " + meter.labels()
                            + ", but the number of label values is " + labels.length);
                }
                if (!isDescribed) {
                    describe(meter);
                    isDescribed = true;
                }
                text.append(meter.seriesName());
                for (int i = 0; i < labels.length; i++) {
                    text.append(i == 0 ? '{' : ',')
                            .append(meter.labels().get(i))
                            .append("=\"");
                    escape(labels[i], true);
                    text.append('"');
                }
                text.append(labels.length == 0 ? " " : "} ");
                append(value);
                text.append('\n');
            }
        };
    }

    private void describe(Meter<?> meter) {
        String name = isOpenMetrics ? meter.name() : meter.seriesName();
        String type = !isOpenMetrics && meter.kind() == Meter.Kind.INFO
                ? Meter.Kind.GAUGE.text()
                : meter.kind().text();
        text.append("# TYPE ").append(name).append(' ').append(type).append('\n');
        if (isOpenMetrics && !meter.unit().isEmpty()) {
            text.append("# UNIT ").append(name).append(' ').append(meter.unit()).append('\n');
        }
        text.append("# HELP ").append(name).append(' ');
        escape(meter.help(), isOpenMetrics);
        text.append('\n');
    }

    private void escape(String value, boolean quotesToo) {
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c == '\n') {
                text.append("\\n");
            } else if (c == '\\' || c == '"' && quotesToo) {
                text.append('\\').append(c);
            } else {
                text.append(c);
            }
        }
    }

    /** Appends a sample value. For readability, integers are written without a decimal point. */
    private void append(double value) {
        long whole = (long) value;
        if (whole == value && whole != Long.MAX_VALUE) {
            text.append(whole);
        } else {
            text.append(value);
        }
    }

    /** Returns the complete text. */
    String finish() {
        return isOpenMetrics ? text.append("# EOF\n").toString() : text.toString();
    }
}
