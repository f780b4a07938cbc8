package io.dunlin.nio.async;

import java.io.IOException;
import java.net.SocketOption;
import java.nio.channels.NetworkChannel;
import java.util.LinkedHashMap;
import java.util.Map;

/** The options that a program has set on a channel before the channel has chosen its network. Not thread-safe. */
final class RecordedOptions {
    private final Map<SocketOption<?>, Setting<?>> settings = new LinkedHashMap<>();

    private record Setting<T>(SocketOption<T> name, T value) {
        void applyTo(NetworkChannel channel) throws IOException {
            if (channel.supportedOptions().contains(name)) {
                channel.setOption(name, value);
            }
        }
    }

    <T> void put(SocketOption<T> name, T value) {
        settings.put(name, new Setting<>(name, value));
    }

    /** Sets those options that the channel supports. The others tune features that only the kernel has. */
    void applyTo(NetworkChannel channel) throws IOException {
        for (Setting<?> setting : settings.values()) {
            setting.applyTo(channel);
        }
    }
}
