package io.shareddb.engine.managed;

import io.shareddb.log.io.Estimate;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Observes an engine while it starts. Crash recovery can take hours, so only a lack of work indicates a fault. One
 * thread calls {@link #poll}; {@link #progress} is thread-safe.
 */
public final class StartWatch {
    private static final Logger log = LoggerFactory.getLogger(StartWatch.class);
    private static final long SAMPLE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long QUIET_START_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** The timers of a blocked engine use far less than these amounts in a minute. */
    private static final Duration MIN_CPU = Duration.ofMillis(300);

    private static final long MIN_IO_BYTES = 1 << 20;

    private final long pid;
    private final Supplier<OptionalLong> remaining;
    private final Estimate estimate = new Estimate(System::nanoTime);
    private final long startNanos = System.nanoTime();
    private long sampledNanos = startNanos;
    private long loggedNanos = startNanos;
    private long workedNanos = startNanos;
    private Duration workedCpu = Duration.ZERO;
    private long workedBytes;
    private volatile String progress = "";

    /**
     * Starts to observe the process {@code pid}.
     *
     * @param remaining supplies the remaining recovery work in any unit, if the engine reports it
     */
    public StartWatch(long pid, Supplier<OptionalLong> remaining) {
        this.pid = pid;
        this.remaining = remaining;
    }

    /** Returns the time for which the process has neither computed nor used the disk. Cheap; call it often. */
    public Duration poll() {
        long now = System.nanoTime();
        if (now - sampledNanos >= SAMPLE_INTERVAL_NANOS) {
            sampledNanos = now;
            sample(now);
        }
        return Duration.ofNanos(sampledNanos - workedNanos);
    }

    private void sample(long now) {
        Duration cpu = ProcessHandle.of(pid)
                .flatMap(process -> process.info().totalCpuDuration())
                .orElse(workedCpu.plus(MIN_CPU)); // Unknown on macOS, where a long recovery must not count as a stall.
        long bytes = ioBytes();
        if (cpu.minus(workedCpu).compareTo(MIN_CPU) >= 0 || bytes - workedBytes >= MIN_IO_BYTES) {
            workedNanos = now;
            workedCpu = cpu;
            workedBytes = bytes;
        }
        if (now - startNanos >= QUIET_START_NANOS) {
            OptionalLong work = remaining.get();
            progress = "the engine has been recovering its data for " + TimeUnit.NANOSECONDS.toSeconds(now - startNanos)
                    + " s" + (work.isPresent() ? estimate.describe((double) work.getAsLong()) : "");
        }
        if (now - loggedNanos >= LOG_INTERVAL_NANOS) {
            loggedNanos = now;
            log.info("{}: pid={}", progress, pid);
        }
    }

    /** Returns the sum of the process's I/O counters, or 0 if the system does not reveal them. */
    private long ioBytes() {
        try (Stream<String> lines = Files.lines(Path.of("/proc/" + pid + "/io"))) {
            return lines.filter(line -> line.matches("([rw]char|read_bytes): \\d+"))
                    .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(' ') + 1)))
                    .sum();
        } catch (IOException | UncheckedIOException e) {
            return 0;
        }
    }

    /** Returns a description for the node's status, which is empty during the first seconds. */
    public String progress() {
        return progress;
    }
}
