package io.dunlin.interop.events;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Jvm;
import io.dunlin.interop.lab.Lab;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Controls the clocks and the thread limit of one host's JVMs, through {@code shim.c}. */
final class Shim {
    private static final String SOURCE = "src/test/resources/io/dunlin/interop/events/shim.c";
    private static final int SKIPPED_NANOS = 0;
    private static final int REFUSES_THREADS = 1;

    private final Path library;
    private final Path file;
    private final LongBuffer shared;

    Shim(Lab lab, Host host) throws IOException {
        Path compiled = lab.directory().resolve("shim.so");
        if (!Files.exists(compiled)) {
            Program.run(
                            Child.TIMEOUT,
                            List.of("gcc", "-Wall", "-Werror", "-shared", "-fPIC", "-o", compiled.toString(), SOURCE))
                    .orFail();
        }
        library = lab.readableCopy(compiled);
        file = host.write("shim", "");
        try (var channel = FileChannel.open(file, READ, WRITE)) {
            shared = channel.map(FileChannel.MapMode.READ_WRITE, 0, 2L * Long.BYTES)
                    .order(ByteOrder.nativeOrder())
                    .asLongBuffer();
        }
    }

    Jvm install(Jvm jvm) {
        return jvm.environment("LD_PRELOAD", library.toString()).environment("TEST_SHIM", file.toString());
    }

    /** Puts the clocks this far ahead of the real ones. */
    void setSkipped(Duration skipped) {
        shared.put(SKIPPED_NANOS, skipped.toNanos());
    }

    void refuseThreads(boolean refuses) {
        shared.put(REFUSES_THREADS, refuses ? 1 : 0);
    }
}
