package io.dunlin.interop.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.dunlin.interop.lab.CpuQuota;
import java.time.Duration;

/**
 * What can happen to a {@link Cluster}. Each event begins, checks that a problem says why calls fail while it lasts, and
 * ends. An entrance that behaves differently has a comment with the reason.
 */
enum Event {
    FULL_HEAP {
        @Override
        void happen(Cluster cluster, Observer observer) throws Exception {
            cluster.first().during("fill-heap", () -> restartPeer(cluster, observer, "OutOfMemoryError|" + SILENCE));
        }
    },
    NO_DESCRIPTORS {
        @Override
        void happen(Cluster cluster, Observer observer) throws Exception {
            cluster.first().limitDescriptors(512);
            cluster.first()
                    .during("take-descriptors", () -> restartPeer(cluster, observer, "Too many open files|" + SILENCE));
        }
    },
    NO_THREADS {
        @Override
        void happen(Cluster cluster, Observer observer) throws Exception {
            cluster.first().shim().refuseThreads(true);
            restartPeer(cluster, observer, "native thread");
            assertThat(cluster.first().problems()).as("the status").isPresent();
            cluster.first().shim().refuseThreads(false);
        }
    },
    FULL_DISK {
        @Override
        void happen(Cluster cluster, Observer observer) throws Exception {
            cluster.second().withFullDisk(() -> {
                cluster.destroyFirst();
                cluster.replaceFirst();
                observer.awaitCallsOrProblem("No space left");
            });
            forgetLostHost(cluster, observer);
        }
    },

    /** Each member is a caller as well as a server, so this pauses either end of a call. */
    PAUSE {
        @Override
        void happen(Cluster cluster, Observer observer) throws Exception {
            cluster.first().pause(true);
            observer.fastForward(Duration.ofMinutes(3));
            observer.awaitProblem(SILENCE);
            cluster.first().pause(false);
        }
    },

    /** The longest timeouts are those of an idle TCP flow, 2 h 5 min, and of a key, 12 h. */
    LONG_PARTITION {
        @Override
        void happen(Cluster cluster, Observer observer) throws Exception {
            cluster.partition(true);
            observer.watch(SHORTAGE.multipliedBy(2)); // Skipped time looks like a pause, which gossip excuses.
            observer.fastForward(Duration.ofHours(13));
            observer.awaitProblem(SILENCE);
            cluster.partition(false);
        }
    },
    PEER_RESTARTS {
        @Override
        void happen(Cluster cluster, Observer observer) {
            cluster.first().restart();
        }
    },
    PEER_IS_GONE {
        @Override
        void happen(Cluster cluster, Observer observer) throws Exception {
            cluster.destroyFirst();
            // A pod's calls would fail without Dunlin too, and Kubernetes reports the pod that is missing.
            if (cluster.entrance() != Entrance.POD) {
                observer.awaitProblem(SILENCE);
            }
            cluster.replaceFirst();
            forgetLostHost(cluster, observer);
        }
    },
    WRONG_KEY {
        @Override
        void happen(Cluster cluster, Observer observer) throws Exception {
            cluster.second().writeKey(Cluster.KEY.replace('M', 'N'));
            observer.fastForward(Duration.ofHours(2)); // The old key, and those of the data path, last a while.
            observer.awaitProblem("has another key|no installed key can decrypt");
            cluster.second().writeKey(Cluster.KEY);
            observer.awaitCalls();
            observer.fastForward(Duration.ofMinutes(5)); // The wrong key is a problem while it is retiring.
        }
    },
    ROLLING_RESTART {
        @Override
        void happen(Cluster cluster, Observer observer) throws Exception {
            for (Member member : cluster.members()) {
                var _ = member.process().terminate();
                member.startAgain();
                observer.awaitHealth();
            }
        }
    },

    /** A twentieth of a core is no fault, so the cluster must be healthy while the quota lasts. */
    CPU_QUOTA {
        @Override
        void happen(Cluster cluster, Observer observer) throws Exception {
            CpuQuota.obstacle().ifPresent(reason -> abort("no control group for CPU quotas: " + reason));
            try (var quota = new CpuQuota()) {
                try {
                    quota.limit(cluster.first().process().pid(), 5);
                    observer.watch(Duration.ofSeconds(35));
                    observer.awaitHealth();
                } finally {
                    cluster.first().restart(); // A group cannot be removed while it has a process.
                }
            }
        }
    };

    /** What a member says about a peer that does not answer. */
    private static final String SILENCE =
            "not responding|none of its seeds|is unreachable|get no response|not answered|did not complete";

    /** Long enough for each periodic task to run into a shortage. */
    private static final Duration SHORTAGE = Duration.ofSeconds(6);

    abstract void happen(Cluster cluster, Observer observer) throws Exception;

    /** Gives the first member work during a shortage, because a new process needs gossip, addresses and keys. */
    private static void restartPeer(Cluster cluster, Observer observer, String cause) throws Exception {
        observer.watch(SHORTAGE);
        cluster.second().restart();
        observer.watch(SHORTAGE);
        observer.awaitCallsOrProblem(cause);
    }

    /** The hosts of nodes and daemons may be repaired, so a missing one stays a problem for an hour. */
    private static void forgetLostHost(Cluster cluster, Observer observer) {
        if (cluster.entrance() == Entrance.NODE || cluster.entrance() == Entrance.DAEMON) {
            observer.awaitCalls();
            cluster.skip(Duration.ofHours(1));
        }
    }
}
