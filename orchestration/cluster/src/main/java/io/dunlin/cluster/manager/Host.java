package io.dunlin.cluster.manager;

import io.dunlin.cluster.rpc.Tunnels;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.ipam.AddressPool;
import io.dunlin.ipam.Subnet;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The clocks, sleep function, random number generator and hooks that a swarm node uses. Tests can substitute their own.
 *
 * @param clock the wall clock, which may jump
 * @param nanoClock a monotonic clock, in nanoseconds
 * @param pause the sleep function
 * @param tunnels the ways to a manager besides its own port
 * @param hostnames the source of the host names that a manager grants to tasks
 * @param routes the destinations that an overlay subnet should not hide
 * @param supervisor the source of the threads
 */
public record Host(
        Clock clock,
        LongSupplier nanoClock,
        Sleeper pause,
        SecureRandom random,
        Tunnels tunnels,
        TaskHostnames hostnames,
        Routes routes,
        Supervisor supervisor) {
    public Host(Clock clock, LongSupplier nanoClock, Sleeper pause, SecureRandom random) {
        this(
                clock,
                nanoClock,
                pause,
                random,
                Tunnels.NONE,
                TaskHostnames.NONE,
                pools -> new PoolSearch(pools, List.of()),
                new Supervisor(System::nanoTime, Host::reportAsUncaught));
    }

    public Host tunnels(Tunnels other) {
        return new Host(clock, nanoClock, pause, random, other, hostnames, routes, supervisor);
    }

    public Host hostnames(TaskHostnames other) {
        return new Host(clock, nanoClock, pause, random, tunnels, other, routes, supervisor);
    }

    public Host routes(Routes other) {
        return new Host(clock, nanoClock, pause, random, tunnels, hostnames, other, supervisor);
    }

    public Host supervisor(Supervisor other) {
        return new Host(clock, nanoClock, pause, random, tunnels, hostnames, routes, other);
    }

    /** This module has no logger. A node replaces the supervisor with one that logs. */
    private static void reportAsUncaught(String name, Throwable failure) {
        Thread thread = Thread.currentThread();
        Objects.requireNonNull(thread.getThreadGroup()).uncaughtException(thread, failure);
    }

    @FunctionalInterface
    public interface Routes {
        /** Returns how this host searches the swarm's pools. */
        PoolSearch search(List<AddressPool> pools) throws IOException;
    }

    /**
     * Where a host looks for the subnets of a new network.
     *
     * @param pools the swarm's pools, and any parts of them that come first
     * @param avoided the ranges that the host uses
     */
    public record PoolSearch(List<AddressPool> pools, List<Subnet> avoided) {}

    @FunctionalInterface
    public interface Sleeper {
        void sleep(Duration time) throws InterruptedException;
    }

    /** Returns an instance that uses {@link System#nanoTime} and {@link Thread#sleep(Duration)}. */
    public static Host of(Clock clock, SecureRandom random) {
        return new Host(clock, System::nanoTime, Thread::sleep, random);
    }

    /** Returns a monotonic deadline that expires after the given duration; test it with {@link #isExpired}. */
    long deadline(Duration time) {
        return nanoClock.getAsLong() + time.toNanos();
    }

    boolean isExpired(long deadline) {
        return nanoClock.getAsLong() - deadline > 0;
    }

    /** Sleeps, and converts an interrupt to an {@link InterruptedIOException}. */
    public void pause(Duration time) throws InterruptedIOException {
        try {
            pause.sleep(time);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted: the operation may or may not have taken effect");
        }
    }

    /**
     * Returns a monotonic {@link Clock} for Raft. With the wall clock, a time jump would make managers believe that
     * their leader had failed.
     *
     * @param speed the number of seconds that the returned clock advances per real second
     */
    Clock monotonicClock(int speed) {
        long begin = clock.millis();
        long from = nanoClock.getAsLong();
        InstantSource monotonicClock =
                () -> Instant.ofEpochMilli(begin + speed * TimeUnit.NANOSECONDS.toMillis(nanoClock.getAsLong() - from));
        return monotonicClock.withZone(ZoneOffset.UTC);
    }
}
