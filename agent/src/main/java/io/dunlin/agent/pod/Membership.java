package io.dunlin.agent.pod;

import io.dunlin.agent.patch.Overlay;
import java.net.InetAddress;
import java.util.Optional;

/** A JVM's way to becoming its pod's member, which ends with a {@link PodMember} or with stepping aside. Thread-safe. */
public interface Membership {
    /** Begins to start the member, unless that has happened. Does not block. */
    void claim();

    /** Claims the membership, and waits for the outcome. An interrupt stays set, and does not end the wait. */
    Optional<PodMember> await();

    /** Returns the member if it has started. */
    Optional<PodMember> member();

    /** Runs a task as soon as the member has started or never will, which may be now. It must not block. */
    void whenSettled(Runnable task);

    /** Presents a pod to the patches, without starting anything. */
    default Overlay overlay(InetAddress own) {
        return new PodOverlay(new PodGate(own, this));
    }
}
