package io.dunlin.runners.containers;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.swarm.TaskOrder;
import java.io.IOException;

/** The way in which an engine's containers come into an overlay network. */
sealed interface Wiring permits DockerWiring, PodmanWiring {
    /** Adds the network's part to the {@code HostConfig} of a container that is about to be made. */
    void describe(TaskOrder task, ObjectNode hostConfig) throws IOException;

    /** Attaches a container that is made, whether it runs or not. Does nothing if it is attached. */
    void attach(String container, String endpoint, OverlayNetwork network) throws IOException;

    /** Gives back what a container had in its network, after its end. */
    void detach(String endpoint, OverlayNetwork network) throws IOException;
}
