package io.dunlin.cli;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** A question to a running node about something in one of its networks. */
abstract class NetworkQuestion extends Question {
    @Mixin
    private NetworkOption network = new NetworkOption();

    final @Nullable String network() {
        return network.given();
    }
}
