package io.dunlin.node.packet.workers;

/** The threads that read the forwarding table. */
public interface RouteReaders {
    /** Wakes the workers after a new forwarding table has been published, because they may have kept SYNs for it. */
    void onRoutesChanged();

    /** Waits until the batches that have begun are complete. */
    void awaitBatches();
}
