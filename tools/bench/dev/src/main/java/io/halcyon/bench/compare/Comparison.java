package io.halcyon.bench.compare;

import io.halcyon.bench.report.Quartiles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.function.Consumer;

/// The procedure that compares two running builds.
///
/// 1. Both run every workload in a closed loop. All workloads come before any measurement, because
///    a new one makes the JIT compiler discard code that it had specialized for the others.
/// 2. Both are measured idle.
/// 3. For each workload, a round of closed loops finds the peak rates. Then both builds get the
///    same operations at the same rate, for one round that does not count and for those that do. An
///    equal rate matters: a server batches more under more load, which lowers its cost per
///    operation.
///
/// A build's CPU time is read only around its own load, so it is not charged for the time in which
/// the other one runs.
final class Comparison {
  /// The default rate, as a share of the slower build's peak.
  private static final double UTILIZATION = 0.5;

  private static final int IDLE_SAMPLES = 5;
  private static final Duration IDLE_SAMPLE = Duration.ofSeconds(1);

  /// @param warmUp of each workload
  /// @param roundLength of each build's load in a round
  /// @param rate operations per second, 0 for closed loops; empty to derive it from the peak rates
  record Plan(
      Schedule schedule, Duration warmUp, int rounds, Duration roundLength, OptionalDouble rate) {}

  private final Pair<? extends Build> builds;
  private final Plan plan;
  private final Consumer<String> progress;
  private long loads;

  Comparison(Pair<? extends Build> builds, Plan plan, Consumer<String> progress) {
    this.builds = builds;
    this.plan = plan;
    this.progress = progress;
  }

  /// @param results receives each workload's result as soon as it is known
  void run(List<ComparedWorkload> workloads, Consumer<WorkloadResult> results)
      throws InterruptedException {
    if (plan.warmUp().isPositive()) {
      for (ComparedWorkload workload : workloads) {
        progress.accept("Warming up " + workload.name());
        var _ = load(Schedule.CONCURRENT, 0, workload, 0, plan.warmUp());
      }
    }
    progress.accept("Measuring the idle clusters");
    Pair<Double> idleCores = Schedule.CONCURRENT.run(0, builds, Comparison::idleCores);
    for (ComparedWorkload workload : workloads) {
      results.accept(measure(workload, idleCores));
    }
  }

  /// The median leaves out the flushes and compactions that follow the warm-up.
  private static double idleCores(Build build) throws InterruptedException {
    List<Sample> samples = new ArrayList<>();
    for (int i = 0; i < IDLE_SAMPLES; i++) {
      samples.add(build.idle(IDLE_SAMPLE));
    }
    return Quartiles.of(samples.stream().mapToDouble(Sample::cores)).median();
  }

  private WorkloadResult measure(ComparedWorkload workload, Pair<Double> idleCores)
      throws InterruptedException {
    Pair<Double> peak = round(0, workload, 0).map(Sample::perSecond);
    double rate = plan.rate().orElse(UTILIZATION * Math.min(peak.baseline(), peak.candidate()));
    var _ = round(1, workload, rate);
    List<Pair<Sample>> rounds = new ArrayList<>();
    for (int round = 0; round < plan.rounds(); round++) {
      rounds.add(round(round, workload, rate));
    }
    return new WorkloadResult(workload.name(), idleCores, peak, rate, rounds);
  }

  private Pair<Sample> round(int round, ComparedWorkload workload, double rate)
      throws InterruptedException {
    return load(plan.schedule(), round, workload, rate, plan.roundLength());
  }

  private Pair<Sample> load(
      Schedule schedule, int round, ComparedWorkload workload, double rate, Duration length)
      throws InterruptedException {
    // Each client adds its number to the seed, and a repeated seed would repeat an insert's keys.
    loads++;
    long seed = loads << Integer.SIZE;
    return schedule.run(round, builds, build -> build.run(workload, rate, length, seed));
  }
}
