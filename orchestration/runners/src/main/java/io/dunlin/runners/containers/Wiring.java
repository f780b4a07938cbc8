package io.dunlin.runners.containers;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.runners.containers.engine.Container;
import io.dunlin.swarm.TaskOrder;
import java.io.IOException;

/** Connects containers to overlay networks and their DNS. There is one implementation for each container engine. */
sealed interface Wiring permits DockerWiring, PodmanWiring {
    /** A container's attachment to its networks. */
    interface Link {
        /** The link of a container that has exited, or that the engine attaches and detaches itself. */
        Link NONE = new Link() {};

        /** Attaches the container again after the node has left and rejoined one of its networks. */
        default void returnTo(OverlayNetwork network) throws IOException {}

        /** Releases the endpoints of a container that has exited. Idempotent. */
        default void close() throws IOException {}
    }

    /** Adds the network settings to the {@code HostConfig} of a container that is about to be created. */
    void describe(TaskOrder task, ObjectNode hostConfig) throws IOException;

    /** Attaches a container that has been created but not started. */
    Link attach(Container container, TaskOrder task) throws IOException;

    /** Restores the attachment of a container that an earlier run of the node started. */
    Link adopt(Container container, long pid, TaskOrder task) throws IOException;

    /** Removes the files that {@link #describe} wrote for a task. */
    default void removeFiles(String task) throws IOException {}
}
