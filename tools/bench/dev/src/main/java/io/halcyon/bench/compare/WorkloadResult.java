package io.halcyon.bench.compare;

import io.halcyon.bench.load.CpuTime;
import io.halcyon.bench.report.Quartiles;
import java.util.List;
import java.util.function.Function;
import java.util.stream.DoubleStream;

/// The measured rounds of one workload.
///
/// Idle servers use CPU for heartbeats and leases, which is no cost of an operation. The lower of
/// the two idle rates is subtracted from both builds. So an error in it favours neither, and
/// background work that only one build does counts against that build.
///
/// @param idleCores what each build's servers use without load
/// @param peak operations per second of a closed loop
/// @param offeredRate operations per second that both builds were offered; 0 for closed loops
record WorkloadResult(
    String workload,
    Pair<Double> idleCores,
    Pair<Double> peak,
    double offeredRate,
    List<Pair<Sample>> rounds) {
  /// One build's medians over the rounds, and the JIT compiler's share of its CPU time in them.
  record Summary(double cpuMicrosEach, double perSecond, double jitShare) {}

  WorkloadResult {
    rounds = List.copyOf(rounds);
  }

  /// Returns for each round the candidate's CPU time per operation divided by the baseline's. The
  /// two samples of a round are close in time, so the machine's drift cancels in their ratio.
  DoubleStream roundRatios() {
    return rounds.stream()
        .mapToDouble(round -> cpuMicrosEach(round.candidate()) / cpuMicrosEach(round.baseline()));
  }

  Quartiles ratio() {
    return Quartiles.of(roundRatios());
  }

  boolean exceeds(double ratioMax) {
    return ratio().median() > ratioMax;
  }

  /// Returns whether either build used less than twice its idle CPU under the load. The ratio then
  /// says more about background work than about the operations.
  boolean isLoadTooLight() {
    return cores(Pair::baseline) < 2 * idleCores.baseline()
        || cores(Pair::candidate) < 2 * idleCores.candidate();
  }

  private double cores(Function<Pair<Sample>, Sample> build) {
    return Quartiles.of(rounds.stream().map(build).mapToDouble(Sample::cores)).median();
  }

  Pair<Summary> summaries() {
    return new Pair<>(summary(Pair::baseline), summary(Pair::candidate));
  }

  private Summary summary(Function<Pair<Sample>, Sample> build) {
    List<Sample> samples = rounds.stream().map(build).toList();
    return new Summary(
        Quartiles.of(samples.stream().mapToDouble(this::cpuMicrosEach)).median(),
        Quartiles.of(samples.stream().mapToDouble(Sample::perSecond)).median(),
        samples.stream().map(Sample::cpu).reduce(CpuTime.ZERO, CpuTime::plus).jitShare());
  }

  private double cpuMicrosEach(Sample sample) {
    return sample.cpuMicrosEach(Math.min(idleCores.baseline(), idleCores.candidate()));
  }
}
