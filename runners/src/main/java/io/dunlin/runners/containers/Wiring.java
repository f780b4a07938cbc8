package io.dunlin.runners.containers;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.swarm.TaskOrder;
import java.io.IOException;

/** Connects containers to overlay networks. There is one implementation for each container engine. */
sealed interface Wiring permits DockerWiring, PodmanWiring {
    /** Adds the network settings to the {@code HostConfig} of a container that is about to be created. */
    void describe(TaskOrder task, ObjectNode hostConfig) throws IOException;

    /**
     * Attaches an existing container to an overlay network, whether or not the container is running. Does nothing if it
     * is already attached.
     */
    void attach(String container, String endpoint, OverlayNetwork network) throws IOException;

    /** Releases the endpoint of a container that has exited. */
    void detach(String endpoint, OverlayNetwork network) throws IOException;
}
