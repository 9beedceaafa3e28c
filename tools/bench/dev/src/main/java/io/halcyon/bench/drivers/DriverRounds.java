package io.halcyon.bench.drivers;

import io.halcyon.bench.cluster.Waits;
import io.halcyon.bench.load.ProcessUsage;
import io.halcyon.bench.report.Quartiles;
import io.halcyon.bench.report.Table;
import io.halcyon.bench.report.Table.Column;
import io.halcyon.core.runtime.Randomness;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.ToDoubleFunction;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/// Runs workloads through both drivers in closed loops, and prints a row for each. The drivers take
/// turns in the order ABBA, so that a drift of the machine favours neither. Not thread-safe.
final class DriverRounds {
  record Workload(DriverWorkloads.Kind kind, int callers) {}

  /// The rate of one round, and the CPU time of an operation.
  private record Round(double perSecond, double driverMicros, double routerMicros) {}

  private final DriverWorkloads operations;
  private final List<? extends Caller> pgjdbc;
  private final List<? extends Caller> client;
  private final ProcessUsage router;
  private final ExecutorService threads;
  private final RandomGenerator seeds = Randomness.seeded(1);
  private final Table table;

  DriverRounds(
      DriverWorkloads operations,
      List<? extends Caller> pgjdbc,
      List<? extends Caller> client,
      ProcessUsage router,
      ExecutorService threads,
      PrintWriter out) {
    this.operations = operations;
    this.pgjdbc = pgjdbc;
    this.client = client;
    this.router = router;
    this.threads = threads;
    this.table =
        new Table(
            out,
            List.of(
                Column.text("workload").padded(11),
                Column.number("callers", "%d").padded(7),
                Column.number("pgjdbc ops/s", "%,.1f").padded(12),
                Column.number("client ops/s", "%,.1f").padded(12),
                Column.number("ratio", "%.2f").padded(5),
                Column.text("quartiles").padded(12),
                Column.text("pgjdbc CPU us/op").padded(21),
                Column.text("client CPU us/op").padded(21)));
  }

  void warmUp(Workload workload, double seconds) throws InterruptedException {
    for (List<? extends Caller> driver : List.of(pgjdbc, client)) {
      var _ = run(workload, driver, seconds / 2);
    }
  }

  void measure(Workload workload, int rounds, double seconds) throws InterruptedException {
    List<Round> ofPgjdbc = new ArrayList<>();
    List<Round> ofClient = new ArrayList<>();
    for (int turn = 0; turn < 2 * rounds; turn++) {
      if (turn % 4 == 0 || turn % 4 == 3) {
        ofPgjdbc.add(run(workload, pgjdbc, seconds));
      } else {
        ofClient.add(run(workload, client, seconds));
      }
    }
    Quartiles ratio =
        Quartiles.of(
            IntStream.range(0, rounds)
                .mapToDouble(i -> ofClient.get(i).perSecond() / ofPgjdbc.get(i).perSecond()));
    table.row(
        workload.kind().name().toLowerCase(Locale.ROOT),
        workload.callers(),
        median(ofPgjdbc, Round::perSecond),
        median(ofClient, Round::perSecond),
        ratio.median(),
        String.format(Locale.ROOT, "%.2f to %.2f", ratio.lower(), ratio.upper()),
        cpu(ofPgjdbc),
        cpu(ofClient));
  }

  private static String cpu(List<Round> rounds) {
    return String.format(
        Locale.ROOT,
        "%,.0f + %,.0f",
        median(rounds, Round::driverMicros),
        median(rounds, Round::routerMicros));
  }

  private static double median(List<Round> rounds, ToDoubleFunction<Round> figure) {
    return Quartiles.of(rounds.stream().mapToDouble(figure)).median();
  }

  /// Each caller runs at least one operation, and completes its last.
  private Round run(Workload workload, List<? extends Caller> driver, double seconds)
      throws InterruptedException {
    double driverBefore = ProcessUsage.self().jvmCpuTime().work();
    double routerBefore = router.jvmCpuTime().work();
    long start = System.nanoTime();
    List<Callable<Long>> loops = new ArrayList<>();
    for (int i = 0; i < workload.callers(); i++) {
      int number = i;
      RandomGenerator random = Randomness.seeded(seeds.nextLong());
      loops.add(() -> {
        long done = 0;
        do {
          operations.run(workload.kind(), driver.get(number), number, random);
          done++;
        } while (Waits.secondsSince(start) < seconds);
        return done;
      });
    }
    long count = 0;
    for (Future<Long> loop : threads.invokeAll(loops)) {
      try {
        count += loop.get();
      } catch (ExecutionException e) {
        throw new IllegalStateException(
            "%s failed through %s: %s"
                .formatted(workload, driver.equals(client) ? "the client" : "pgjdbc", e.getCause()),
            e);
      }
    }
    return new Round(
        count / Waits.secondsSince(start),
        (ProcessUsage.self().jvmCpuTime().work() - driverBefore) * 1e6 / count,
        (router.jvmCpuTime().work() - routerBefore) * 1e6 / count);
  }
}
