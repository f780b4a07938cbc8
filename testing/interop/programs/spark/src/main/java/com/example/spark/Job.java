package com.example.spark;

import java.net.InetAddress;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;
import scala.Tuple2;

/** Shuffles copies of its argument between two executors. System properties configure Spark. */
public final class Job {
    private static final int RECORDS = 2000;
    private static final int PARTITIONS = 4;

    private Job() {}

    public static void main(String[] arguments) throws Exception {
        String text = arguments[0].repeat(20);
        try (var spark = new JavaSparkContext(new SparkConf().setAppName("shuffle"))) {
            // The driver is in this list too.
            while (spark.sc().statusTracker().getExecutorInfos().length < 3) {
                TimeUnit.MILLISECONDS.sleep(100);
            }
            var numbers = spark.parallelize(IntStream.range(0, RECORDS).boxed().toList(), PARTITIONS);
            var hosts = numbers.map(number -> InetAddress.getLocalHost().getHostAddress());
            System.out.println("executors: " + new TreeSet<>(hosts.collect()));
            long shuffled = numbers.mapToPair(number -> new Tuple2<>(number, text + number))
                    .groupByKey(PARTITIONS - 1)
                    .count();
            System.out.println("shuffled: " + shuffled);
        }
    }
}
