package io.dunlin.cli.demo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** A computation that runs on its own virtual thread. */
record Task<T>(FutureTask<T> future) {
    static <T> Task<T> start(Callable<T> work) {
        var task = new Task<>(new FutureTask<>(work));
        Thread.ofVirtual().start(task.future);
        return task;
    }

    /** Waits for all tasks and returns their results in the same order. */
    static <T> List<T> results(List<Task<T>> tasks) throws IOException {
        var results = new ArrayList<T>();
        for (var task : tasks) {
            results.add(task.result());
        }
        return results;
    }

    T result() throws IOException {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
