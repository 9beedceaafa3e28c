package io.halcyon.chaos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The chart's destinations, and the hooks that start backups and feeds there.
@Tag("environment") // Helm's library is built for Linux on amd64 only
class ChartJobsTest {
  private static final String DESTINATIONS =
      """
      serviceAccount: {annotations: {role: writer}}
      destinations:
        store: {location: "s3://backups/shop", region: eu, secret: store-login, keySecret: store-key}
        my_files: {volumeClaim: shared}
        events: {location: "kafka://broker:9092"}
      """;
  private static final String YAML =
      render(
          """
          backup: {destination: store, path: daily}
          feeds:
            orders:
              {destination: my_files, path: o, database: shop, tables: [a.b, '"C d"'], keys: "it's$(X)", initialScan: true}
          """);

  private static String render(String values) {
    return Chart.renderFile("1.33.0", DESTINATIONS + values);
  }

  private static List<String> arguments(String yaml, String hook) {
    Job job = Chart.named(yaml, Job.class, "shop-halcyon-" + hook);
    assertThat(job.getMetadata().getAnnotations())
        .containsEntry("helm.sh/hook-shown", "post-install,post-upgrade");
    assertThat(job.toString()).doesNotContain("store-login", "store-key");
    return job.getSpec().getTemplate().getSpec().getContainers().getFirst().getArgs();
  }

  private static PodSpec routers() {
    return Chart.named(YAML, Deployment.class, "shop-halcyon-router")
        .getSpec()
        .getTemplate()
        .getSpec();
  }

  @Test
  void routersHaveEachDestinationAndItsFiles() {
    Container router = routers().getContainers().getFirst();
    String prefix = "HALCYON_ROUTER_DESTINATIONS_";

    assertThat(ChartTest.environment(router, prefix + "LOCATIONS"))
        .isEqualTo(
            "events=kafka://broker:9092,my_files=/destinations/my_files/data,store=s3://backups/shop");
    assertThat(ChartTest.environment(router, prefix + "REGIONS")).isEqualTo("store=eu");
    assertThat(ChartTest.environment(router, prefix + "CREDENTIAL_FILES"))
        .isEqualTo("store=/destinations/store/secret/credentials");
    assertThat(ChartTest.environment(router, prefix + "KEY_FILES"))
        .isEqualTo("store=/destinations/store/key/key");
    assertThat(router.getVolumeMounts())
        .extracting(VolumeMount::getMountPath)
        .contains(
            "/destinations/my_files/data", "/destinations/store/secret", "/destinations/store/key");
    assertThat(routers().getVolumes().stream().map(Volume::getName))
        .containsExactlyInAnyOrderElementsOf(
            router.getVolumeMounts().stream().map(VolumeMount::getName).toList());
  }

  @Test
  void nodesHaveNeitherTheSecretsNorTheIdentityOfTheStore() {
    StatefulSet nodes = Chart.named(YAML, StatefulSet.class, "shop-halcyon-node");
    String account = nodes.getSpec().getTemplate().getSpec().getServiceAccountName();

    assertThat(nodes.toString()).doesNotContain("store-login", "store-key", "DESTINATIONS");
    assertThat(Chart.named(YAML, ServiceAccount.class, account).getMetadata().getAnnotations())
        .isEmpty();
    assertThat(
            Chart.named(YAML, ServiceAccount.class, routers().getServiceAccountName())
                .getMetadata()
                .getAnnotations())
        .containsEntry("role", "writer");
  }

  @Test
  void hooksStartTheJobsAndNoBackupPodRemains() {
    assertThat(Chart.all(YAML, CronJob.class)).isEmpty();
    assertThat(Chart.all(YAML, Deployment.class)).hasSize(1);
    assertThat(String.join(" ", arguments(YAML, "start-backup")))
        .startsWith(
            "backup rotate --every=1d --destination=store --in=daily --full-every=7d --keep=30d");
    assertThat(arguments(render("backup: {destination: store, continuous: true}"), "start-backup"))
        .startsWith("backup", "continuous", "--destination=store", "--in=.");
    assertThat(arguments(YAML, "feed-orders"))
        .startsWith(
            "sql",
            "--execute=CREATE FEED FOR TABLE a.b, \"C d\" KEYS 'it''s$$(X)' TO \"my_files\" 'o' WITH (initial_scan)",
            "--database=shop");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          backup: {destination: other} | other, which is not in destinations
          backup: {destination: events} | Kafka holds no backups
          backup: {destination: store, keySecret: k} | backup.keySecret is for backup pods
          backup: {destination: store, schedule: "@daily"} | set backup.every
          feeds: {f: {destination: store, path: p, keys: k}} | a bucket holds no feeds
          feeds: {f: {destination: events, path: p}} | feeds.f needs tables or keys
          feeds: {f: {destination: events, path: p, tables: ["a; SELECT 1"]}} | of the schema
          router: {settings: {router.destinations.regions: x=y}} | destinations.store sets too
          '  both: {location: "s3://b", volumeClaim: c}' | either a location or a volumeClaim
          """)
  void valuesThatCannotWorkAreRefused(String values, String message) {
    assertThatThrownBy(() -> render(values)).hasMessageContaining(message);
  }
}
