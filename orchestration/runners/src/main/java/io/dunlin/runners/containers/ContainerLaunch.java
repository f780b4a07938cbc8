package io.dunlin.runners.containers;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.BlockingThreads;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.docker.DockerPlugin;
import io.dunlin.docker.engine.TaskLabels;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.runners.containers.engine.Container;
import io.dunlin.runners.containers.engine.ContainerState;
import io.dunlin.runners.containers.engine.Images;
import io.dunlin.runners.containers.engine.TaskEngine;
import io.dunlin.runners.programs.SecretFiles;
import io.dunlin.swarm.RunningTask;
import io.dunlin.swarm.TaskHealthCheck;
import io.dunlin.swarm.TaskOrder;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** Starts one run of a task. If a step fails, the earlier steps are undone. Used once. */
final class ContainerLaunch {
    private static final PrintableLog LOG = PrintableLog.of(ContainerLaunch.class);

    private final HostEngine host;
    private final TaskEngine engine;
    private final Optional<DockerPlugin> driver;
    private final TaskOrder task;
    private final int run;
    private final Deque<Closeable> undo = new ArrayDeque<>();

    /** Prepares a launch. The driver is the one through which Docker attaches the container, if the node runs it. */
    ContainerLaunch(HostEngine host, Optional<DockerPlugin> driver, TaskOrder task, int run) {
        this.driver = driver;
        this.host = host;
        this.engine = host.api();
        this.task = task;
        this.run = run;
    }

    /**
     * Starts the container. An interrupt cancels only the steps before its creation, and otherwise stays pending: the
     * engine completes a request even if the connection is closed, which would leave the container unsupervised.
     */
    RunningTask start(Consumer<String> log) throws IOException {
        ObjectNode config = ContainerConfig.of(task, run, engine);
        var images = new Images(engine);
        images.provide(task, log);
        config.withObjectProperty("Labels")
                .put(TaskLabels.IMAGE, images.id(config.path("Image").asText()));
        try {
            undo.push(() -> host.removeFiles(task.id()));
            new SecretFiles(task.id()).write(task);
            return launchUninterruptibly(config);
        } catch (IOException | RuntimeException e) {
            boolean wasInterrupted = Thread.interrupted();
            for (Closeable step : undo) {
                try {
                    step.close();
                } catch (IOException | RuntimeException failure) {
                    LOG.warn(
                            log,
                            "cannot clean up after the failed start of task " + task.name() + ": "
                                    + failure.getMessage());
                }
            }
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
            throw e;
        }
    }

    private RunningTask launchUninterruptibly(ObjectNode config) throws IOException {
        var result = new CompletableFuture<RunningTask>();
        BlockingThreads.builder().name("dunlin-container-start").start(() -> {
            try {
                result.complete(launch(config));
            } catch (IOException | RuntimeException | Error e) {
                result.completeExceptionally(e);
            }
        });
        try {
            return result.join();
        } catch (CompletionException e) {
            switch (e.getCause()) {
                // The cause is omitted because its message is not masked.
                case IOException cause ->
                    throw new IOException(OptionMask.apply(task.spec(), String.valueOf(cause.getMessage())));
                case RuntimeException cause -> throw cause;
                case null, default -> throw e;
            }
        }
    }

    private RunningTask launch(ObjectNode config) throws IOException {
        ObjectNode hostConfig = config.withObjectProperty("HostConfig");
        undo.push(() -> engine.removeVolumes(task.id(), run));
        Optional<Object> apiSocket = host.apiMounts().inode();
        new ContainerMounts(engine, task, run)
                .addTo(hostConfig, host.apiMounts().redirect(task.spec()));
        host.wiring().describe(task, hostConfig);
        Container container = engine.create(task.name(), task.id(), run, config);
        undo.push(() -> host.finished().discard(container));
        Optional<TaskHealthCheck> check =
                new Images(engine).healthCheck(state(container).image());
        Wiring.Link link = host.wiring().attach(container, task);
        undo.push(link::close);
        startWithAddresses(container);
        ContainerState state = state(container);
        host.apiMounts().follow(container, state.pid(), task.spec(), apiSocket);
        return new RunningContainer(Supervisor.of(task), host, container, state, link, check);
    }

    /** Starts the container. Its addresses are allocated first, so that tasks do not wait for each other in Docker. */
    private void startWithAddresses(Container container) throws IOException {
        var reservations = new ArrayList<Runnable>();
        try {
            if (driver.isPresent()) {
                for (OverlayNetwork network : task.networks()) {
                    reservations.add(driver.get().expectContainer(network));
                }
            }
            engine.start(container);
        } finally {
            reservations.forEach(Runnable::run);
        }
    }

    private ContainerState state(Container container) throws IOException {
        return engine.inspect(container)
                .orElseThrow(
                        () -> new IOException("container " + container.name() + " was removed while it was starting"));
    }
}
