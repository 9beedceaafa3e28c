package io.halcyon.chaos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.halcyon.chaos.run.ThisBuild;
import io.halcyon.client.HalcyonClient;
import io.halcyon.rpc.tls.Login;
import io.halcyon.rpc.tls.PemFiles;
import io.halcyon.rpc.tls.Tls;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests the life cycle of an installation by running the chart's pods as containers.
@Tag("release")
@Timeout(900)
@Tag("environment") // Helm's library is built for Linux on amd64 only
class PodContainersIT {
  private static final int NODES = 4;
  private static final String YAML =
      Chart.render(
          "node.count",
          "" + NODES,
          "cluster.shards",
          "2",
          "node.memoryMiB",
          "1024",
          "router.memoryMiB",
          "512",
          // Many JVMs start on few cores, and none runs long enough to benefit from the C2
          // compiler.
          "javaOptions",
          "-XX:TieredStopAtLevel=1",
          "users.secret",
          "users",
          "backup.enabled",
          "true",
          "backup.place",
          "/backups/shop",
          "backup.volumeClaim",
          "backups");
  private static final PodSpec NODE =
      Chart.named(YAML, StatefulSet.class, "shop-halcyon-node").getSpec().getTemplate().getSpec();
  private static final PodSpec ROUTER =
      Chart.named(YAML, Deployment.class, "shop-halcyon-router").getSpec().getTemplate().getSpec();

  @Test
  void aClusterIsInstalledBackedUpRestartedAndScaledIn(@TempDir Path directory) throws Exception {
    Optional<String> obstacle = ThisBuild.imageObstacle();
    assertThat(obstacle).as("what this test needs of the machine").isEmpty();
    try (Kubelet kubelet = new Kubelet(directory)) {
      addSecrets(kubelet);
      Chart.all(YAML, ConfigMap.class).forEach(kubelet::configMap);
      List<Kubelet.Running> nodes = new ArrayList<>();
      for (int i = 0; i < NODES; i++) {
        nodes.add(node(kubelet, i));
      }
      Kubelet.Running router = kubelet.start("router", ROUTER, "shop-halcyon");
      nodes.forEach(Kubelet.Running::awaitReady);
      router.awaitReady();
      metricsOfRulesAndDashboardExist(nodes.getFirst(), router);
      assertThat(run(kubelet, hook(YAML, "users"), 0))
          .containsPattern("ann +created")
          .containsPattern("halcyon +password set");
      assertThat(router.page("http", "/cluster.json").orElseThrow())
          .contains("\"zone\":\"zone-of-shop-halcyon-node-3\"");

      assertThat(run(kubelet, Chart.named(YAML, Pod.class, "shop-halcyon-test").getSpec(), 0))
          .contains("1 row");
      assertThat(run(kubelet, scheduled("backup"), 0)).contains("full backup of");
      assertThat(run(kubelet, scheduled("backup-verify"), 0)).contains("1 rows in 1 tables");
      assertThat(run(kubelet, scheduled("restore"), 1)).contains("empty");

      try (HalcyonClient client = client(kubelet, router)) {
        assertThat(nodes.get(1).delete()).as(nodes.get(1)::log).isZero();
        client.sql().update("INSERT INTO helm_test VALUES (2)");
        kubelet.takeAddress();
        Kubelet.Running back = node(kubelet, 1);
        back.awaitReady();
        assertThat(back.ip()).isNotEqualTo(nodes.get(1).ip());

        String tooFew = Chart.render("node.count", "2", "cluster.replication", "1");
        assertThat(run(kubelet, hook(tooFew, "scale-in"), 1)).contains("cannot be decommissioned");
        assertThat(run(kubelet, hook(Chart.render("node.count", "3"), "scale-in"), 0))
            .contains("replicas left on n4: 0");
        // If the fourth node still had replicas, some shard would lose its quorum now.
        assertThat(nodes.get(3).delete()).isZero();
        assertThat(nodes.get(2).delete()).isZero();
        assertThat(client.sql().query("SELECT count(*) FROM helm_test").getFirst().getLong(0))
            .isEqualTo(2);
      }
      assertThat(router.delete()).isZero();
    }
  }

  private static void addSecrets(Kubelet kubelet) {
    byte[] password = "it's secret\n".getBytes(StandardCharsets.UTF_8);
    kubelet.secret("users", Map.of("ann", password, "halcyon", password));
    for (Secret secret : Chart.all(YAML, Secret.class)) {
      kubelet.secret(
          secret.getMetadata().getName(),
          secret.getData().entrySet().stream()
              .collect(
                  Collectors.toMap(
                      Map.Entry::getKey, entry -> Base64.getDecoder().decode(entry.getValue()))));
    }
  }

  private static HalcyonClient client(Kubelet kubelet, Kubelet.Running router) throws IOException {
    Path authority = kubelet.volume("client", ROUTER, "tls").resolve("ca.crt");
    return HalcyonClient.builder()
        .addresses(router.address("grpc"))
        .tls(Tls.client(new PemFiles(authority, null, null), new Login("halcyon", "it's secret")))
        .timeout(Duration.ofSeconds(60))
        .build();
  }

  private static Kubelet.Running node(Kubelet kubelet, int ordinal) throws IOException {
    String pod = "shop-halcyon-node-" + ordinal;
    return kubelet.start(pod, NODE, pod + ".shop-halcyon-nodes.data.svc.cluster.local");
  }

  private static PodSpec hook(String yaml, String name) {
    return Chart.named(yaml, Job.class, "shop-halcyon-" + name).getSpec().getTemplate().getSpec();
  }

  private static PodSpec scheduled(String name) {
    return Chart.named(YAML, CronJob.class, "shop-halcyon-" + name)
        .getSpec()
        .getJobTemplate()
        .getSpec()
        .getTemplate()
        .getSpec();
  }

  /// Runs a job to completion and returns its output.
  private static String run(Kubelet kubelet, PodSpec job, long exitCode) throws IOException {
    Kubelet.Running running = kubelet.start("job", job);
    assertThat(running.awaitEnd()).as(running::log).isEqualTo(exitCode);
    return running.log();
  }

  /// An alert or dashboard that queries a metric that no server exports would never show anything.
  private static void metricsOfRulesAndDashboardExist(Kubelet.Running node, Kubelet.Running router)
      throws IOException {
    Set<String> measured =
        ChartTest.metrics(
            node.page("http", "/metrics").orElseThrow()
                + router.page("http", "/metrics").orElseThrow());
    for (String file : List.of("files/rules.yaml", "files/dashboard.json")) {
      assertThat(measured)
          .as(file)
          .containsAll(ChartTest.metrics(Files.readString(Chart.DIRECTORY.resolve(file))));
    }
  }
}
