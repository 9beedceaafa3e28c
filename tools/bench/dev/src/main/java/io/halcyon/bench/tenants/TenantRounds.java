package io.halcyon.bench.tenants;

import io.halcyon.bench.cluster.Sql;
import io.halcyon.bench.cluster.Waits;
import io.halcyon.bench.report.Table;
import io.halcyon.bench.report.Table.Column;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/// Runs the two tenants alone and together, and prints the ratios.
///
/// @param noisy the noisy tenant's sessions
/// @param quiet a session for each kind of {@link Neighbour}
/// @param rows of one bulk write
record TenantRounds(List<Sql> noisy, List<Sql> quiet, int rows, ExecutorService threads) {
  /// Lets the servers forget the other tenant before one runs alone.
  private static final Duration SETTLE = Duration.ofSeconds(3);

  private static final List<Neighbour> KINDS = List.of(Neighbour.values());

  private static final List<Column> COLUMNS =
      List.of(
          Column.text("beside").padded(11),
          Column.number("no table p50/p99 ms", "%s"),
          Column.number("read p50/p99 ms", "%s"),
          Column.number("to idle", "%.1f"),
          Column.number("update p50/p99 ms", "%s"),
          Column.number("to idle", "%.1f"),
          Column.number("noisy rows/s alone", "%.0f"),
          Column.number("beside, to alone", "%.2f"));

  void warmUp(List<NoisyWorkload> workloads, double seconds)
      throws InterruptedException, ExecutionException {
    double each = seconds / (workloads.size() + 1);
    for (NoisyWorkload workload : workloads) {
      var _ = sum(startNoisy(workload, 1, deadline(each)));
    }
    var _ = results(startQuiet(deadline(each), false));
  }

  void measure(List<NoisyWorkload> workloads, double seconds, PrintWriter out)
      throws InterruptedException, ExecutionException {
    Table table = new Table(out, COLUMNS);
    Waits.elapse(SETTLE);
    List<Histogram> idle = results(startQuiet(deadline(seconds), true));
    table.row(cells("nothing", idle, idle).toArray());
    for (NoisyWorkload workload : workloads) {
      Waits.elapse(SETTLE);
      long start = System.nanoTime();
      long rowsAlone = sum(startNoisy(workload, noisy.size(), deadline(seconds / 2)));
      double alone = rowsAlone / Waits.secondsSince(start);

      start = System.nanoTime();
      long deadline = deadline(seconds);
      List<Future<Long>> running = startNoisy(workload, noisy.size(), deadline);
      List<Histogram> beside = results(startQuiet(deadline, true));
      // The statements in progress count, so the neighbour stays until they have ended.
      while (!running.stream().allMatch(Future::isDone)) {
        List<Histogram> more = results(startQuiet(deadline(0.1), true));
        IntStream.range(0, more.size()).forEach(i -> beside.get(i).add(more.get(i)));
      }
      double shared = sum(running) / Waits.secondsSince(start);

      List<Object> cells = cells(workload.label(), beside, idle);
      cells.addAll(List.of(alone, shared / alone));
      table.row(cells.toArray());
    }
  }

  private static List<Object> cells(String name, List<Histogram> measured, List<Histogram> idle) {
    List<Object> cells = new ArrayList<>(List.of(name));
    for (int i = 0; i < KINDS.size(); i++) {
      Histogram nanos = measured.get(i);
      cells.add(String.format(Locale.ROOT, "%.1f / %.1f", millis(nanos, 50), millis(nanos, 99)));
      if (KINDS.get(i) != Neighbour.CONSTANT) {
        cells.add(millis(nanos, 99) / millis(idle.get(i), 99));
      }
    }
    return cells;
  }

  private static double millis(Histogram nanos, double percentile) {
    return nanos.getValueAtPercentile(percentile) / 1e6;
  }

  private static long deadline(double seconds) {
    return System.nanoTime() + (long) (seconds * 1e9);
  }

  private List<Future<Long>> startNoisy(NoisyWorkload workload, int sessions, long deadlineNanos) {
    return IntStream.range(0, sessions)
        .mapToObj(session -> threads.submit(repeating(workload, session, deadlineNanos)))
        .toList();
  }

  private Callable<Long> repeating(NoisyWorkload workload, int session, long deadlineNanos) {
    return () -> {
      long done = 0;
      while (System.nanoTime() - deadlineNanos < 0) {
        done += workload.run(noisy.get(session), session, noisy.size(), rows);
      }
      return done;
    };
  }

  private List<Future<Histogram>> startQuiet(long deadlineNanos, boolean paced) {
    return IntStream.range(0, KINDS.size())
        .mapToObj(i -> threads.submit(() -> KINDS.get(i).run(quiet.get(i), deadlineNanos, paced)))
        .toList();
  }

  private static long sum(List<Future<Long>> futures)
      throws InterruptedException, ExecutionException {
    return results(futures).stream().mapToLong(Long::longValue).sum();
  }

  private static <T> List<T> results(List<Future<T>> futures)
      throws InterruptedException, ExecutionException {
    List<T> results = new ArrayList<>();
    for (Future<T> future : futures) {
      results.add(future.get());
    }
    return results;
  }
}
