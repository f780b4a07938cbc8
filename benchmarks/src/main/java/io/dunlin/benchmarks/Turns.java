package io.dunlin.benchmarks;

import java.io.IOException;
import java.util.List;

/** Runs cases for one short turn each, in one JVM, so that {@code benchmarks/lab/hot-loop} can interleave them. */
public final class Turns {
    private Turns() {}

    /**
     * Prints the nanoseconds per operation of each turn, one to a line.
     *
     * @param cases a case for each turn, such as {@code ChecksumBenchmark.sum bytes=1400}
     */
    public static void main(String... cases) throws IOException {
        var jmh = new Jmh(Arguments.of());
        List<Case> known = jmh.cases();
        try (var jvm = new BenchmarkJvm("this build", System.getProperty("java.class.path"), jmh.jvmFlags())) {
            for (String each : cases) {
                jvm.start(jmh.options(parse(each, known), Arguments.RunLength.TURN));
                IO.println(jvm.await().getPrimaryResult().getScore());
            }
        }
    }

    private static Case parse(String text, List<Case> known) {
        String[] words = text.split("[ =]", -1);
        Case parsed = known.stream()
                .filter(each -> each.benchmark().endsWith("." + words[0]))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no benchmark " + words[0]));
        for (int i = 1; i < words.length; i += 2) {
            parsed = parsed.with(words[i], words[i + 1]);
        }
        return parsed;
    }
}
