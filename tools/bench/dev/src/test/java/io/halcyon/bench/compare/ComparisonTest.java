package io.halcyon.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.halcyon.bench.load.CpuTime;
import io.halcyon.bench.report.OutputFormat;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.DoubleSupplier;
import org.junit.jupiter.api.Test;

class ComparisonTest {
  private static final double IDLE_CORES = 0.2;

  /// Servers that use a quarter as much CPU in the JIT compiler as in their work.
  private static final class SimulatedBuild implements Build {
    private final double peak;
    private final double idleCores;
    private final DoubleSupplier microsEach;
    private final List<Long> seeds = new ArrayList<>();

    SimulatedBuild(double peak, double idleCores, DoubleSupplier microsEach) {
      this.peak = peak;
      this.idleCores = idleCores;
      this.microsEach = microsEach;
    }

    @Override
    public Sample run(ComparedWorkload workload, double rate, Duration length, long seed) {
      seeds.add(seed);
      double perSecond = rate == 0 ? peak : rate;
      double work = idleCores + perSecond * microsEach.getAsDouble() / 1e6;
      return new Sample(1, new CpuTime(work, work / 4), Math.round(perSecond), perSecond);
    }

    @Override
    public Sample idle(Duration length) {
      return new Sample(1, new CpuTime(idleCores, 0), 0, 0);
    }
  }

  private final SimulatedBuild baseline = new SimulatedBuild(4_000, IDLE_CORES, () -> 100);

  private static WorkloadResult compare(Build baseline, Build candidate, OptionalDouble rate)
      throws InterruptedException {
    Duration second = Duration.ofSeconds(1);
    var plan = new Comparison.Plan(Schedule.ALTERNATING, second, 6, second, rate);
    List<WorkloadResult> results = new ArrayList<>();
    new Comparison(new Pair<>(baseline, candidate), plan, _ -> {})
        .run(List.of(ComparedWorkload.builtIn("put", 4)), results::add);
    return results.getFirst();
  }

  private WorkloadResult compareWith(Build candidate) throws InterruptedException {
    return compare(baseline, candidate, OptionalDouble.empty());
  }

  @Test
  void bothBuildsGetTheSameOperationsAtHalfTheLowerPeak() throws InterruptedException {
    var candidate = new SimulatedBuild(2_000, IDLE_CORES, () -> 100);

    WorkloadResult result = compareWith(candidate);

    assertThat(result.peak()).isEqualTo(new Pair<>(4_000.0, 2_000.0));
    assertThat(result.summaries().map(WorkloadResult.Summary::perSecond))
        .isEqualTo(new Pair<>(1_000.0, 1_000.0));
    assertThat(result.rounds()).hasSize(6);
    assertThat(candidate.seeds).isEqualTo(baseline.seeds).doesNotHaveDuplicates();
  }

  @Test
  void neitherIdleTimeNorTheCompilerDilutesTheRatio() throws InterruptedException {
    WorkloadResult result = compareWith(new SimulatedBuild(4_000, IDLE_CORES, () -> 120));

    assertThat(result.ratio().median()).isCloseTo(1.2, within(1e-9));
    assertThat(result.summaries().baseline().cpuMicrosEach()).isCloseTo(100, within(1e-6));
    assertThat(result.summaries().candidate().jitShare()).isCloseTo(0.2, within(1e-9));
  }

  @Test
  void aSlowerClosedLoopIsNotChargedMoreIdleTime() throws InterruptedException {
    var candidate = new SimulatedBuild(500, IDLE_CORES, () -> 100);

    assertThat(compare(baseline, candidate, OptionalDouble.of(0)).ratio().median())
        .isCloseTo(1, within(1e-9));
  }

  @Test
  void extraBackgroundWorkCountsAgainstItsBuild() throws InterruptedException {
    WorkloadResult result = compareWith(new SimulatedBuild(4_000, IDLE_CORES + 0.1, () -> 100));

    assertThat(result.ratio().median()).isCloseTo(1.5, within(1e-9));
  }

  @Test
  void aMachineThatSlowsDownSteadilyFavoursNeitherBuild() throws InterruptedException {
    AtomicInteger loads = new AtomicInteger();
    DoubleSupplier drifting = () -> 100 * Math.pow(1.05, loads.incrementAndGet());

    WorkloadResult result =
        compare(
            new SimulatedBuild(4_000, IDLE_CORES, drifting),
            new SimulatedBuild(4_000, IDLE_CORES, drifting),
            OptionalDouble.empty());

    assertThat(result.ratio().median()).isCloseTo(1, within(0.002));
    assertThat(result.ratio().upper()).isCloseTo(1.05, within(1e-9));
  }

  @Test
  void aLoadThatCostsLessThanIdlingIsMarked() throws InterruptedException {
    var candidate = new SimulatedBuild(4_000, IDLE_CORES, () -> 100);

    assertThat(compare(baseline, candidate, OptionalDouble.of(1_000)).isLoadTooLight()).isTrue();
    assertThat(compare(baseline, candidate, OptionalDouble.of(3_000)).isLoadTooLight()).isFalse();
  }

  @Test
  void aLoadThatCostsNothingMeasurableGivesNoRatio() throws InterruptedException {
    WorkloadResult result = compareWith(new SimulatedBuild(4_000, IDLE_CORES, () -> 0));

    assertThatThrownBy(result::ratio).hasMessageContaining("no more CPU than when idle");
  }

  @Test
  void theReportMarksARatioAboveTheLimit() throws InterruptedException, IOException {
    WorkloadResult result = compareWith(new SimulatedBuild(4_000, IDLE_CORES, () -> 120));
    StringWriter table = new StringWriter();
    StringWriter json = new StringWriter();
    var strict = new ComparisonReport(new PrintWriter(table), OutputFormat.TABLE, 1.1);
    var lenient = new ComparisonReport(new PrintWriter(json), OutputFormat.JSON, 1.3);

    strict.add(result);
    lenient.add(result);

    assertThat(strict.exceeded()).isTrue();
    assertThat(table.toString()).containsPattern("put .* 100.0 / 120.0 . 1.200 .* SLOWER");
    assertThat(lenient.exceeded()).isFalse();
    JsonNode line = new ObjectMapper().readTree(json.toString());
    assertThat(line.at("/candidate/cpu_us_per_op").asDouble()).isCloseTo(120, within(1e-6));
    assertThat(line.get("round_ratios")).hasSize(6);
  }
}
