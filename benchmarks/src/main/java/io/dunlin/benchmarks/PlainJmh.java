package io.dunlin.benchmarks;

import io.dunlin.benchmarks.Arguments.RunLength;
import org.openjdk.jmh.results.format.ResultFormatType;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.CommandLineOptions;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;

/**
 * Runs a command line that has JMH's own options, with JMH's own output. The suite supplies only the settings that the
 * command line leaves out, and none of its checks, whose limits assume its own settings.
 *
 * @param given JMH's options and the selected benchmarks
 */
record PlainJmh(Arguments arguments, CommandLineOptions given) {
    /** Prints the list that the options ask for. Returns false if they ask for none. */
    boolean list() {
        if (given.shouldList()) {
            new Runner(given).list();
        } else if (given.shouldListWithParams()) {
            new Runner(given).listWithParams(given);
        } else if (given.shouldListProfilers()) {
            given.listProfilers();
        } else if (given.shouldListResultFormats()) {
            given.listResultFormats();
        } else {
            return false;
        }
        return true;
    }

    void measure() throws RunnerException {
        new Runner(options()).run();
    }

    Options options() {
        RunLength length = arguments.runLength();
        var suite = new Jmh(arguments);
        ChainedOptionsBuilder options = new OptionsBuilder()
                .parent(given)
                .shouldFailOnError(given.shouldFailOnError().orElse(true))
                .forks(given.getForkCount().orElse(length.forks))
                .warmupIterations(given.getWarmupIterations().orElse(length.warmups))
                .warmupTime(given.getWarmupTime().orElse(TimeValue.milliseconds(length.warmupMillis)))
                .measurementIterations(given.getMeasurementIterations().orElse(length.iterations))
                .measurementTime(given.getMeasurementTime().orElse(TimeValue.milliseconds(length.iterationMillis)));
        if (!given.getJvmArgs().hasValue()) {
            options.jvmArgs(suite.jvmFlags().toArray(String[]::new));
        }
        Jmh.availableEngines().forEach((name, values) -> {
            if (!given.getParameter(name).hasValue()) {
                options.param(name, values);
            }
        });
        if (arguments.json() != null
                && !given.getResult().hasValue()
                && !given.getResultFormat().hasValue()) {
            options.resultFormat(ResultFormatType.JSON).result(arguments.json().toString());
        }
        return options.build();
    }
}
