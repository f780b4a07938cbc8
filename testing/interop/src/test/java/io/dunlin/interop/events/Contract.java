package io.dunlin.interop.events;

import io.dunlin.interop.lab.Lab;

/**
 * The contract of every {@link Entrance}, for every {@link Event}:
 *
 * <ol>
 *   <li>While calls keep failing because of Dunlin, a problem says why.
 *   <li>After the event, calls work again without help or a restart.
 *   <li>Once they work, the problem ends.
 * </ol>
 *
 * <p>Throughout, no member exits or fails its liveness probe.
 */
final class Contract {
    private Contract() {}

    static void check(Lab lab, Entrance entrance, Event event) throws Exception {
        Lab.assumeNamespaces("gcc", "nft", "prlimit");
        System.out.println(event + " for " + entrance);
        try (var cluster = new Cluster(lab, entrance)) {
            cluster.start();
            var observer = new Observer(cluster);
            observer.awaitHealth();
            event.happen(cluster, observer);
            observer.awaitRecovery();
        }
    }
}
