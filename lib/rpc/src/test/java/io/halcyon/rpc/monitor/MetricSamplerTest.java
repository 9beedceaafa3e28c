package io.halcyon.rpc.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.FakeClock;
import io.halcyon.proto.internal.v1.MetricSample;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MetricSamplerTest {
  /// A node's clock stands at its last known time until the node has found its cluster.
  @Test
  void aClockStepDoesNotStretchASample(@TempDir Path directory) {
    FakeClock clock = new FakeClock(0);
    try (var sampler = new MetricSampler(new ProcessResources(directory), clock, sample -> {})) {
      clock.jumpTo(FakeClock.START_MILLIS);
      clock.advanceMillis(5_000);
      sampler.sample();

      assertThat(sampler.history().getSamples(0).getStartMillis())
          .isEqualTo(FakeClock.START_MILLIS);
    }
  }

  @Test
  void keepsExactlyTheLastHour(@TempDir Path directory) {
    FakeClock clock = new FakeClock();
    var resources = new ProcessResources(directory.resolve("not/created/yet"));
    try (var sampler = new MetricSampler(resources, clock, sample -> sample.setErrors(7))) {
      for (int i = 0; i < 1_000; i++) {
        clock.advanceMillis(MetricSampler.INTERVAL_MILLIS);
        sampler.sample();
      }

      List<MetricSample> samples = sampler.history().getSamplesList();
      assertThat(samples).hasSize(720);
      assertThat(samples.get(0).getStartMillis()).isEqualTo(clock.millis() - 3_600_000);
      MetricSample last = samples.get(719);
      assertThat(last.getEndMillis()).isEqualTo(clock.millis());
      assertThat(last.getElapsedNanos()).isEqualTo(5_000_000_000L);
      assertThat(last.getErrors()).isEqualTo(7);
      assertThat(last.getDiskFreeBytes()).isBetween(1L, sampler.history().getDiskCapacityBytes());
    }
  }
}
