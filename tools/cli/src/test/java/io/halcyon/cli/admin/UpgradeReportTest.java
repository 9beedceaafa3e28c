package io.halcyon.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.output.OutputFormat;
import io.halcyon.cli.output.Terminal;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.rpc.version.Build;
import io.halcyon.rpc.version.ClusterVersions;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class UpgradeReportTest {
  @ParameterizedTest
  @EnumSource(OutputFormat.class)
  void aClusterThatIsTooOldToRollIsGivenBothWays(OutputFormat format) {
    assertThat(besideANewRouter("0.4.0", 21, format))
        .contains(ClusterVersions.WAYS_FROM_OLD_VERSION)
        .doesNotContain("still to upgrade");
  }

  @Test
  void aRollingUpgradeNamesWhatIsLeft() {
    assertThat(besideANewRouter("0.5.0", 22, OutputFormat.TABLE))
        .contains("the cluster version is 22; still to upgrade: n1");
  }

  private static String besideANewRouter(String release, int version, OutputFormat format) {
    var cluster = GetClusterResponse.newBuilder();
    cluster
        .getStateBuilder()
        .setLevel(version)
        .addNodesBuilder()
        .setId(1)
        .setRelease(release)
        .setNewestLevel(version);
    cluster.getRoutersBuilder().addRouters(Build.reported("0.6.0", 22, 23).router(1, "new:7400"));
    var out = new ByteArrayOutputStream();
    try (Terminal terminal = Terminal.of(InputStream.nullInputStream(), out, out, false)) {
      new UpgradeReport(cluster.build()).print(terminal, format);
    }
    return out.toString(UTF_8);
  }
}
