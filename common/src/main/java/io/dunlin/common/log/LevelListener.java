package io.dunlin.common.log;

import java.lang.System.Logger.Level;
import java.util.function.Consumer;

/** A listener to which {@link PrintableLog} passes the level of each event. Wrapping it in another listener loses the levels. */
@FunctionalInterface
public interface LevelListener extends Consumer<String> {
    void accept(Level level, String line);

    @Override
    default void accept(String line) {
        accept(Level.INFO, line);
    }
}
