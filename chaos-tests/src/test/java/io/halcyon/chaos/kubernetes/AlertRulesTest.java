package io.halcyon.chaos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("environment") // needs Prometheus's promtool
class AlertRulesTest {
  @Test
  void alertsFireOnlyPastTheirThresholds() throws Exception {
    String cases = Chart.DIRECTORY.resolveSibling("rules-test.yaml").toString();
    Process promtool =
        new ProcessBuilder("promtool", "test", "rules", cases).redirectErrorStream(true).start();
    String output = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertThat(promtool.waitFor()).as(output).isZero();
  }
}
