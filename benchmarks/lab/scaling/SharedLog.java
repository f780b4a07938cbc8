import java.time.Duration;
import java.time.LocalTime;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Handler;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/**
 * Writes the logs of all nodes in a JVM to standard error, from one thread. Hundreds of nodes would otherwise queue for
 * that stream's lock for many seconds, while holding locks of their own.
 */
final class SharedLog extends Handler {
    private static final Duration FLUSH_INTERVAL = Duration.ofMillis(500);

    private final Queue<String> lines = new ConcurrentLinkedQueue<>();

    static SharedLog install() {
        var log = new SharedLog();
        LogManager.getLogManager().reset();
        Logger.getLogger("").addHandler(log);
        Thread.ofPlatform().daemon().name("log").start(() -> {
            while (true) {
                LockSupport.parkNanos(FLUSH_INTERVAL.toNanos());
                log.flush();
            }
        });
        return log;
    }

    void add(String line) {
        lines.add(LocalTime.now() + " " + line);
    }

    @Override
    public void publish(LogRecord record) {
        add(record.getLevel() + " " + record.getMessage() + (record.getThrown() == null ? "" : ": " + record.getThrown()));
    }

    @Override
    public void flush() {
        var text = new StringBuilder();
        for (String line = lines.poll(); line != null; line = lines.poll()) {
            text.append(line).append('\n');
        }
        System.err.print(text);
    }

    @Override
    public void close() {
        flush();
    }
}
