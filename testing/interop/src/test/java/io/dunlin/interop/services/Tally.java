package io.dunlin.interop.services;

/** The outcomes of calls of one kind, with the first failure as an example. */
record Tally(int succeeded, int failed, long slowestMillis, String example) {
    static final Tally NONE = new Tally(0, 0, 0, "");

    Tally plus(Tally other) {
        return new Tally(
                succeeded + other.succeeded,
                failed + other.failed,
                Math.max(slowestMillis, other.slowestMillis),
                failed > 0 ? example : other.example);
    }

    String encode() {
        return succeeded + ";" + failed + ";" + slowestMillis + ";" + example;
    }

    static Tally decode(String line) {
        String[] fields = line.split(";", 4);
        return new Tally(
                Integer.parseInt(fields[0]), Integer.parseInt(fields[1]), Long.parseLong(fields[2]), fields[3]);
    }

    @Override
    public String toString() {
        return "%d of %d failed, slowest %d ms%s"
                .formatted(failed, succeeded + failed, slowestMillis, failed > 0 ? " (" + example + ")" : "");
    }
}
