package io.dunlin.cli;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The argument that names an existing service, and the option that selects its network. */
final class ServiceTarget {
    @Parameters(index = "0", paramLabel = "SERVICE", description = "The service name.")
    private String service = "";

    @Mixin
    private NetworkOption network = new NetworkOption();

    String service() {
        return service;
    }

    @Nullable
    String network() {
        return network.value();
    }
}
