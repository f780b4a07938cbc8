package io.dunlin.metrics;

import java.util.List;

/**
 * The definition of one metric, which Prometheus calls a metric family.
 *
 * @param name the Prometheus name, without the {@code _total} or {@code _info} suffix
 * @param unit the unit suffix of the name, such as {@code bytes}, or empty for a dimensionless number
 * @param help a one-line description
 * @param labels the names of the labels that distinguish the metric's series
 * @param reader reads the metric's values
 */
record Meter<T>(String name, Kind kind, String unit, String help, List<String> labels, Reader<T> reader) {
    enum Kind {
        /** A value that only increases until the process restarts. */
        COUNTER("counter", "_total"),
        /** A value that can increase and decrease. */
        GAUGE("gauge", ""),
        /** Textual information, exposed as the labels of a series with the value 1. */
        INFO("info", "_info");

        private final String text;
        private final String suffix;

        Kind(String text, String suffix) {
            this.text = text;
            this.suffix = suffix;
        }

        /** Returns the OpenMetrics type name. */
        String text() {
            return text;
        }

        /** Returns the suffix that this metric type appends to a series name, such as {@code _total}. */
        String suffix() {
            return suffix;
        }
    }

    /** Reads a metric's values from a source of type {@code T}. */
    interface Reader<T> {
        void read(T source, Series series);
    }

    /** Receives the values of a metric. */
    interface Series {
        /**
         * Adds the value of one series.
         *
         * @param labels the label values, in the order of the metric's label names
         */
        void add(double value, String... labels);

        /** Adds a count. Values above 2<sup>53</sup> are rounded, because Prometheus stores all values as doubles. */
        default void add(long count, String... labels) {
            add((double) count, labels);
        }
    }

    Meter {
        labels = List.copyOf(labels);
        if (!unit.isEmpty() && !name.endsWith("_" + unit)) {
            throw new IllegalArgumentException(name + " does not end with its unit " + unit);
        }
    }

    static <T> Meter<T> counter(String name, String unit, String help, List<String> labels, Reader<T> reader) {
        return new Meter<>(name, Kind.COUNTER, unit, help, labels, reader);
    }

    static <T> Meter<T> gauge(String name, String unit, String help, List<String> labels, Reader<T> reader) {
        return new Meter<>(name, Kind.GAUGE, unit, help, labels, reader);
    }

    /** Returns the series name, including the suffix. */
    String seriesName() {
        return name + kind.suffix();
    }
}
