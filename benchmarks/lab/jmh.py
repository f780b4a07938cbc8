"""Runs one JMH benchmark in one JVM, so that a script can interleave several."""

import json
import pathlib
import tempfile

from hosts import run

# JMH passes these flags on to the JVMs that it forks. They are those of benchmarks/run.
JVM_FLAGS = ["-Xms512m", "-Xmx512m", "-XX:+UseSerialGC", "-XX:-UsePerfData", "--enable-native-access=ALL-UNNAMED",
             "--sun-misc-unsafe-memory-access=allow", "-Djmh.ignoreLock=true"]


def iterations(jdk: str, checkout: pathlib.Path, case: str, options: str) -> list[float]:
    """Returns the nanoseconds per operation in each iteration of a case, such as "ChecksumBenchmark.sum bytes=1400"."""
    name, *parameters = case.split()
    with tempfile.NamedTemporaryFile(prefix="lab-jmh") as results:
        run(f"{jdk}/bin/java", *JVM_FLAGS, "-cp", str(checkout / "benchmarks/target/benchmarks.jar"), "org.openjdk.jmh.Main",
            rf"\.{name}$", *(word for each in parameters for word in ("-p", each)),
            *f"{options} -f 1 -bm avgt -tu ns -foe true -rf json".split(), "-rff", results.name, timeout=300)
        return [float(each) for each in json.load(results)[0]["primaryMetric"]["rawData"][0]]
