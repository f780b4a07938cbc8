package io.dunlin.cluster.manager;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.ipam.IpamConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the handlers of errors that a manager keeps beside its node's supervisor. */
@Timeout(120)
class ManagerFailuresTest {
    @TempDir
    Path directory;

    private final AtomicBoolean isHeapFull = new AtomicBoolean();

    /** Its last thread is the one that a manager cannot create while the heap is full, when Raft already runs. */
    private final Supervisor supervisor = new Supervisor(System::nanoTime, (_, _) -> {}, task -> {
        if (isHeapFull.get()
                && StackWalker.getInstance()
                        .walk(frames ->
                                frames.anyMatch(frame -> frame.getClassName().equals(LevelUpgrade.class.getName())))) {
            throw new OutOfMemoryError("injected");
        }
        return Thread.ofPlatform().daemon().unstarted(task);
    });

    private Membership.Setup setup(LocalHosts hosts) {
        Membership.Setup usual = hosts.setup("m", 1);
        return new Membership.Setup(
                "m", usual.directory(), usual.listen(), usual.host().supervisor(supervisor), usual.commitTimeout());
    }

    @Test
    @Tag("slow")
    @EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
    void aManagerThatFailsToStartLeavesNothingRunningAndStartsLater() throws IOException {
        try (var hosts = new LocalHosts(directory, "127.0.248")) {
            Membership.Setup setup = setup(hosts);
            isHeapFull.set(true);
            assertThatThrownBy(() -> Memberships.init(setup, hosts.at(1), IpamConfig.defaults(), 4789))
                    .isInstanceOf(OutOfMemoryError.class);
            assertThat(Manager.exists(setup.directory().resolve(Membership.MANAGER)))
                    .isFalse();
            await(() -> supervisor.loops().isEmpty());

            isHeapFull.set(false);
            try (Membership first = Memberships.init(setup, hosts.at(1), IpamConfig.defaults(), 4789)) {
                await(() -> first.assignments().isPresent());
            }
            isHeapFull.set(true);
            Membership resumed = hosts.put(Memberships.resume(setup, hosts.at(1)));
            assertThat(resumed.managerProblem()).contains("OutOfMemoryError");

            isHeapFull.set(false);
            await(
                    resumed::problem,
                    () -> resumed.manager().flatMap(Manager::leader).isPresent());
        }
        await(() -> supervisor.loops().isEmpty());
    }

    @Test
    void aRaftTimerIsScheduledOnceThereIsMemory() {
        isHeapFull.set(true);
        var executor = new ScheduledThreadPoolExecutor(1) {
            @Override
            public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
                if (isHeapFull.getAndSet(false)) {
                    throw new InternalError(new OutOfMemoryError());
                }
                return super.schedule(task, delay, unit);
            }
        };
        var ran = new CompletableFuture<Boolean>();
        try (executor) {
            new ManagerThread(executor, 1).schedule(() -> ran.complete(true), 0, TimeUnit.SECONDS);
            assertThat(ran).succeedsWithin(Duration.ofMinutes(1));
        }
    }
}
