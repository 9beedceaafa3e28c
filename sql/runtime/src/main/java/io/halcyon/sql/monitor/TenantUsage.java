package io.halcyon.sql.monitor;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;

/// The counters of one tenant at one router. Thread-safe; counting takes no shared lock.
public final class TenantUsage {
  /// Takes the counts that are not reported: the cluster's own, and all if counting is off.
  public static final TenantUsage UNREPORTED = new TenantUsage(0);

  private final LongAdder statements = new LongAdder();
  private final LongAdder failed = new LongAdder();
  private final LongAdder nanos = new LongAdder();
  private final LongAdder rowsRead = new LongAdder();
  private final LongAdder rowsWritten = new LongAdder();
  private final LongAdder spilledBytes = new LongAdder();
  // These are guarded by this object's lock.
  private final Set<Stopwatch> sessions = new HashSet<>();
  private final Deque<Work> samples = new ArrayDeque<>(UsageTable.SAMPLES_MAX);
  private Work atReset = Work.NONE;
  private long resetMillis;
  private long idleSamples;

  /// Measures the time in which one session runs statements, so that it counts before they end.
  /// Thread-safe.
  public final class Stopwatch implements AutoCloseable {
    private long totalNanos;
    private long startedNanos;
    private boolean running;

    private Stopwatch() {}

    public synchronized void start(long nowNanos) {
      stop(nowNanos);
      startedNanos = nowNanos;
      running = true;
    }

    public synchronized void stop(long nowNanos) {
      totalNanos = read(nowNanos);
      running = false;
    }

    private synchronized long read(long nowNanos) {
      return totalNanos + (running ? Math.max(0, nowNanos - startedNanos) : 0);
    }

    private synchronized boolean isRunning() {
      return running;
    }

    private synchronized long stoppedNanos() {
      return totalNanos;
    }

    @Override
    public void close() {
      retire(this);
    }
  }

  TenantUsage(long resetMillis) {
    this.resetMillis = resetMillis;
  }

  public void statementBegan() {
    statements.increment();
  }

  public void statementFailed() {
    failed.increment();
  }

  /// Adds time that no stopwatch has measured.
  public void worked(long elapsedNanos) {
    nanos.add(elapsedNanos);
  }

  /// Counts a key-value call that has ended.
  public void called(long elapsedNanos, boolean succeeded) {
    statements.increment();
    worked(elapsedNanos);
    if (!succeeded) {
      failed.increment();
    }
  }

  public void read(long rows) {
    rowsRead.add(rows);
  }

  public void wrote(long rows) {
    rowsWritten.add(rows);
  }

  public void spilled(long bytes) {
    spilledBytes.add(bytes);
  }

  synchronized Stopwatch openSession() {
    Stopwatch stopwatch = new Stopwatch();
    sessions.add(stopwatch);
    return stopwatch;
  }

  private synchronized void retire(Stopwatch stopwatch) {
    if (sessions.remove(stopwatch)) {
      nanos.add(stopwatch.stoppedNanos());
    }
  }

  synchronized boolean hasSessions() {
    return !sessions.isEmpty();
  }

  /// Returns for how many samples in a row the tenant has done nothing.
  synchronized long idleSamples() {
    return idleSamples;
  }

  private Work sinceStart(long nowNanos) {
    return new Work(
        statements.sum(),
        failed.sum(),
        nanos.sum() + sessions.stream().mapToLong(each -> each.read(nowNanos)).sum(),
        rowsRead.sum(),
        rowsWritten.sum(),
        spilledBytes.sum());
  }

  /// Takes a sample, and returns the work since the previous one.
  synchronized Work sample(long nowNanos) {
    Work now = sinceStart(nowNanos);
    Work done = now.since(samples.isEmpty() ? Work.NONE : samples.getLast());
    if (samples.size() == UsageTable.SAMPLES_MAX) {
      samples.removeFirst();
    }
    samples.addLast(now);
    idleSamples = done.equals(Work.NONE) ? idleSamples + 1 : 0;
    return done;
  }

  /// @param windowMinutes the age of the table's oldest sample
  synchronized Usage usage(long nowNanos, double windowMinutes, Usage.Space space) {
    Work now = sinceStart(nowNanos);
    // A tenant with fewer samples did not exist when the oldest was taken.
    Work before = samples.size() < UsageTable.SAMPLES_MAX ? Work.NONE : samples.getFirst();
    return new Usage(
        now.since(atReset),
        now.since(before).times(1 / windowMinutes),
        (int) sessions.stream().filter(Stopwatch::isRunning).count(),
        space,
        resetMillis);
  }

  /// Resets the totals, but not the rates and the metrics.
  synchronized void reset(long nowNanos, long nowMillis) {
    atReset = sinceStart(nowNanos);
    resetMillis = nowMillis;
  }
}
