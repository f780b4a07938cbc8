package io.dunlin.nio.routing;

import java.io.IOException;
import java.net.SocketOption;
import java.nio.channels.NetworkChannel;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;

/** The options that a program has set on a channel before the channel has chosen its network. Not thread-safe. */
public final class RecordedOptions {
    private final Map<SocketOption<?>, Object> values = new LinkedHashMap<>();

    /** A socket that takes the options. */
    @FunctionalInterface
    public interface Target {
        <T> void setOption(SocketOption<T> name, T value) throws IOException;
    }

    public <T> void put(SocketOption<T> name, T value) {
        values.put(name, value);
    }

    public void applyTo(NetworkChannel channel) throws IOException {
        applyTo(channel::setOption, channel.supportedOptions()::contains);
    }

    /** Sets those options that the target supports. The others tune features that only the kernel has. */
    public void applyTo(Target target, Predicate<SocketOption<?>> isSupported) throws IOException {
        for (Map.Entry<SocketOption<?>, Object> option : values.entrySet()) {
            if (isSupported.test(option.getKey())) {
                set(target, option.getKey(), option.getValue());
            }
        }
    }

    private static <T> void set(Target target, SocketOption<T> name, Object value) throws IOException {
        target.setOption(name, name.type().cast(value));
    }
}
