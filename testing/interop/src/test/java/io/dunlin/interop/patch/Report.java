package io.dunlin.interop.patch;

import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Prints a probe's observations, one on each line. */
final class Report {
    private Report() {}

    /** Prints {@code label: value}, or the simple name of the exception in place of the value. */
    static void show(String label, Callable<? extends @Nullable Object> observation) {
        try {
            System.out.println(label + ": " + observation.call());
        } catch (Exception e) {
            System.out.println(label + ": " + e.getClass().getSimpleName());
            e.printStackTrace();
        }
    }
}
