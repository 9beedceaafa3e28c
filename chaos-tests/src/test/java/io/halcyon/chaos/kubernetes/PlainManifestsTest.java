package io.halcyon.chaos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.GeneratedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/// `deploy/k8s/plain` is the chart for those who do not use Helm.
@Tag("environment") // Helm's library is built for Linux on amd64 only
class PlainManifestsTest {
  private static final Path DIRECTORY = Chart.DIRECTORY.resolveSibling("plain");
  private static final String HEADER =
      """
      # What the chart renders as release `halcyon`; not to be edited. After a change of the chart:
      # mvn -pl chaos-tests -am test -Dtest=PlainManifestsTest -Dhalcyon.rewrite=true -Dsurefire.failIfNoSpecifiedTests=false
      """;

  /// Tests of the chart are for Helm to run.
  private static String rendered() {
    String all =
        Chart.renderAs(
            "halcyon",
            "halcyon",
            "tls.nodeSecret",
            "halcyon-node-tls",
            "tls.routerSecret",
            "halcyon-router-tls");
    return HEADER
        + Arrays.stream(all.split("(?m)^---$"))
            .filter(document -> !document.isBlank() && !document.contains("helm.sh/hook"))
            .map(String::strip)
            .collect(Collectors.joining("\n---\n", "---\n", "\n"));
  }

  @Test
  void areWhatTheChartRenders() throws IOException {
    GeneratedFile.assertFresh(DIRECTORY.resolve("halcyon.yaml"), rendered());
  }

  @Test
  void theSecretsThatPodsWantAreMade() throws IOException {
    Object kustomization =
        new Load(LoadSettings.builder().build())
            .loadFromString(Files.readString(DIRECTORY.resolve("kustomization.yaml")));
    List<?> secrets =
        (List<?>) Objects.requireNonNull(((Map<?, ?>) kustomization).get("secretGenerator"));
    List<String> made =
        secrets.stream().map(each -> String.valueOf(((Map<?, ?>) each).get("name"))).toList();
    assertThat(made).hasSize(2).allMatch(name -> rendered().contains("secretName: " + name));
  }
}
