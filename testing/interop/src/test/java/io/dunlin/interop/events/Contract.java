package io.dunlin.interop.events;

import io.dunlin.interop.lab.Lab;

/**
 * What an {@link Entrance} promises for an {@link Event}:
 *
 * <ol>
 *   <li>While calls keep failing because of Dunlin, a problem says why.
 *   <li>After the event, calls work again without help or a restart.
 *   <li>Once they work, the problem ends.
 *   <li>A member still stops when it is asked to.
 * </ol>
 *
 * <p>Throughout, no member exits or fails its liveness probe.
 */
record Contract(Event event, Entrance entrance) {
    void check(Lab lab) throws Exception {
        System.out.println(this);
        var cluster = new Cluster(lab, entrance);
        cluster.start();
        var observer = new Observer(cluster);
        observer.awaitHealth();
        event.happen(cluster, observer);
        observer.awaitRecovery();
        // A thread that the event has left stuck may do no visible harm yet, but the shutdown waits for it.
        var _ = cluster.first().process().terminate();
    }
}
