package io.dunlin.benchmarks.tcp;

import io.dunlin.benchmarks.tcp.NarrowPath.Sender;
import io.dunlin.testkit.LossyRelay;
import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Compares Dunlin's TCP stack with the Linux kernel's over the same network path. The stacks are measured separately,
 * and then while they compete for bandwidth. Run by {@code benchmarks/lab/narrow}.
 */
final class TcpExperiment {
    private static final LossyRelay.Link LINK = LossyRelay.Link.of(100, Duration.ofMillis(10));
    private static final LossyRelay.Faults LOSS = new LossyRelay.Faults(0.01, 0, 0, 0);

    private final NarrowPath path;
    private final int rounds;
    private final int seconds;

    private TcpExperiment(NarrowPath path, int rounds, int seconds) {
        this.path = path;
        this.rounds = rounds;
        this.seconds = seconds;
    }

    /** Runs the experiment. The arguments are the number of rounds and the seconds per measurement. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        var lab = new NamespaceLab(1500);
        Runtime.getRuntime().addShutdownHook(new Thread(lab::close)); // Cleans up even if the program is interrupted.
        try (var path = new NarrowPath(lab)) {
            var experiment = new TcpExperiment(path, Integer.parseInt(arguments[0]), Integer.parseInt(arguments[1]));
            experiment.alone();
            experiment.together("Two Dunlin and two Linux streams", Sender.DUNLIN);
            experiment.together("Four Linux streams", Sender.LINUX);
        }
    }

    private static void print(String format, Object... values) {
        System.out.printf(Locale.ROOT, format + "%n", values);
    }

    private static double median(double[] values) {
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }

    /** Measures one stream at a time on a path with 1% packet loss. */
    private void alone() throws IOException, InterruptedException {
        print("One stream, 1 %% loss, 10 ms each way, Mbit/s%n%8s %8s %8s %8s", "round", "Dunlin", "Linux", "ratio");
        var ours = new double[rounds];
        var linux = new double[rounds];
        var ratios = new double[rounds];
        for (int i = 0; i < rounds; i++) {
            for (int turn = 0; turn < 2; turn++) {
                Sender sender = (i + turn) % 2 == 0 ? Sender.DUNLIN : Sender.LINUX;
                try (var _ = path.link(LOSS, LINK, i)) { // The same seed gives both senders the same loss pattern.
                    double rate = Streams.measure(path, List.of(sender), 1, seconds)[0];
                    (sender == Sender.DUNLIN ? ours : linux)[i] = rate;
                }
            }
            ratios[i] = ours[i] / linux[i];
            print("%8d %8.2f %8.2f %8.2f", i + 1, ours[i], linux[i], ratios[i]);
        }
        print("%8s %8.2f %8.2f %8.2f", "median", median(ours), median(linux), median(ratios));
    }

    /** Measures four competing TCP streams on a path that drops packets only when its queue overflows. */
    private void together(String title, Sender firstTwo) throws IOException, InterruptedException {
        print("%n%s, 100 Mbit/s, 10 ms each way, Mbit/s%n%8s %34s %10s", title, "round", "each", "2 : 2");
        var ratios = new double[rounds];
        for (int i = 0; i < rounds; i++) {
            try (var relay = path.link(LossyRelay.Faults.NONE, LINK, i)) {
                double[] rates = Streams.measure(
                        path, List.of(firstTwo, Sender.LINUX, firstTwo, Sender.LINUX), seconds / 2, 2 * seconds);
                ratios[i] = (rates[0] + rates[2]) / (rates[1] + rates[3]);
                String each = Arrays.stream(rates)
                        .mapToObj(rate -> String.format(Locale.ROOT, "%8.2f", rate))
                        .collect(Collectors.joining());
                print("%8d %34s %10.2f   (%d queue drops)", i + 1, each, ratios[i], relay.overflows());
            }
        }
        print("%8s %34s %10.2f", "median", "", median(ratios));
    }
}
