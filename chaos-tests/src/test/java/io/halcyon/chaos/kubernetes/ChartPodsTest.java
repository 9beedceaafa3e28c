package io.halcyon.chaos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import io.fabric8.kubernetes.api.model.rbac.ClusterRole;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBinding;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What the chart's pods are made of, who they are, and who reaches them.
@Tag("environment") // Helm's library is built for Linux on amd64 only
class ChartPodsTest {
  /// Saves the time of generating keys.
  private static final String OWN_SECRETS = "tls: {nodeSecret: node, routerSecret: router}\n";

  private static final String BACKUP = "backup: {enabled: true, place: 's3://backups/shop'}\n";

  private static String render(String values) {
    return Chart.renderFile("1.27.0", OWN_SECRETS + values);
  }

  private static StatefulSet nodes(String yaml) {
    return Chart.named(yaml, StatefulSet.class, "shop-halcyon-node");
  }

  private static PodSpec pod(String yaml, String part) {
    return switch (part) {
      case "node" -> nodes(yaml).getSpec().getTemplate().getSpec();
      case "router" ->
          Chart.named(yaml, Deployment.class, "shop-halcyon-router")
              .getSpec()
              .getTemplate()
              .getSpec();
      default ->
          Chart.named(yaml, CronJob.class, "shop-halcyon-" + part)
              .getSpec()
              .getJobTemplate()
              .getSpec()
              .getTemplate()
              .getSpec();
    };
  }

  @ParameterizedTest
  @ValueSource(strings = {"node", "router", "backup"})
  void aPodTemplateMergesListsByName(String part) {
    String template =
        """
        podTemplate: {spec: {
          containers: [
            {name: sidecar, image: agent},
            {name: %s,
             env: [{name: ARENAS, value: "4"}, {name: MALLOC_ARENA_MAX, valueFrom: {fieldRef: {fieldPath: a}}},
                   {name: LAST, value: z}],
             resources: {limits: {cpu: "8"}},
             volumeMounts: [{name: extra, mountPath: /extra}, {name: tmp, mountPath: /logs, subPath: logs},
                            {name: tls, readOnly: false}]}],
          volumes: [{name: extra, emptyDir: {}}, {name: tmp, hostPath: {path: /fast}}]}}
        """
            .formatted(part)
            .replace('\n', ' ');
    String yaml =
        render(
            part.equals("backup")
                ? BACKUP.replace("}", ", " + template + "}")
                : part + ": {" + template + "}");
    PodSpec merged = pod(yaml, part);
    Container plain = pod(render(BACKUP), part).getContainers().getFirst();
    Container own = merged.getContainers().getFirst();

    assertThat(merged.getContainers()).map(Container::getName).containsExactly(part, "sidecar");
    assertThat(own.getArgs()).isEqualTo(plain.getArgs());
    assertThat(own.getResources().getLimits()).containsOnlyKeys("cpu", "memory");
    assertThat(own.getEnv())
        .hasSize(plain.getEnv().size() + 2)
        .map(EnvVar::getName)
        .containsSubsequence(plain.getEnv().stream().map(EnvVar::getName).toList())
        .containsSequence("ARENAS", "MALLOC_ARENA_MAX")
        .endsWith("LAST");
    assertThat(ChartTest.environment(plain, "MALLOC_ARENA_MAX")).isEqualTo("2");
    assertThat(own.getEnv())
        .noneMatch(each -> each.getValue() != null && each.getValueFrom() != null);
    assertThat(own.getVolumeMounts())
        .noneMatch(mount -> Boolean.TRUE.equals(mount.getReadOnly()))
        .map(VolumeMount::getMountPath)
        .contains("/tmp", "/tls", "/extra", "/logs");
    assertThat(merged.getVolumes()).map(Volume::getName).containsExactly("tmp", "tls", "extra");
    assertThat(merged.getVolumes().getFirst().getEmptyDir()).isNull();
  }

  @Test
  void aJoiningReleaseNeverBootstrapsAndAdmitsItsPeers() {
    String yaml =
        render(
            """
            cluster: {join: ['west:7410']}
            node: {count: 1}
            networkPolicy: {peersFrom: [{ipBlock: {cidr: 192.0.2.0/24}}]}
            """);
    String suffix = ".shop-halcyon-nodes.data.svc.cluster.local:7410";

    assertThat(Chart.named(yaml, ConfigMap.class, "shop-halcyon-contacts").getData())
        .isEqualTo(Map.of("nodes", "shop-halcyon-node-0" + suffix + ",west:7410", "count", "0"));
    assertThat(yaml).contains("--among=" + suffix);
    var peers =
        Chart.named(yaml, NetworkPolicy.class, "shop-halcyon-node")
            .getSpec()
            .getIngress()
            .getFirst();
    assertThat(peers.getFrom().getLast().getIpBlock().getCidr()).isEqualTo("192.0.2.0/24");
    assertThat(peers.getPorts())
        .map(port -> port.getPort().getIntVal())
        .containsExactly(7410, 7411);
  }

  @ParameterizedTest
  @ValueSource(strings = {"router", "backup-verify"})
  void temporaryRowsGoToTheNamedStorageClass(String part) {
    String yaml =
        render(
            BACKUP.replace("}", ", verify: {className: encrypted, room: 1280Mi}}")
                + "router: {spillClassName: encrypted, spillMiB: 1024}");
    Volume tmp = pod(yaml, part).getVolumes().getFirst();
    var claim = tmp.getEphemeral().getVolumeClaimTemplate().getSpec();

    assertThat(tmp.getEmptyDir()).isNull();
    assertThat(claim.getStorageClassName()).isEqualTo("encrypted");
    assertThat(claim.getResources().getRequests().get("storage")).hasToString("1280Mi");
    assertThat(pod(yaml, part).getContainers().getFirst().getResources().getRequests())
        .containsOnlyKeys("cpu", "memory");
  }

  @ParameterizedTest
  @CsvSource({"node, 256Mi", "router, 8448Mi", "backup, 256Mi", "backup-verify, 20Gi"})
  void temporarySpaceOnTheMachinesDiskIsRequested(String part, String size) {
    PodSpec pod = pod(render(BACKUP), part);

    assertThat(pod.getVolumes().getFirst().getEmptyDir().getSizeLimit()).hasToString(size);
    assertThat(pod.getContainers().getFirst().getResources().getRequests().get("ephemeral-storage"))
        .hasToString(size);
  }

  @ParameterizedTest
  @CsvSource({"backup, 1", "backup-verify, 1", "restore, 0"})
  void aRestoreIsNeitherRetriedNorOverwrites(String part, int retries) {
    String yaml = render(BACKUP);
    CronJob job = Chart.named(yaml, CronJob.class, "shop-halcyon-" + part);

    assertThat(job.getSpec().getJobTemplate().getSpec().getBackoffLimit()).isEqualTo(retries);
    assertThat(pod(yaml, part).getContainers().getFirst().getArgs()).doesNotContain("--overwrite");
  }

  @Test
  void routersGetADefaultIsolationOtherThanSerializable() {
    String variable = "HALCYON_ROUTER_SQL_DEFAULT_ISOLATION";
    String yaml = render("router: {defaultIsolation: read committed}");

    assertThat(ChartTest.environment(pod(yaml, "router").getContainers().getFirst(), variable))
        .isEqualTo("read committed");
    assertThat(render("router: {replicas: 2}")).doesNotContain(variable);
  }

  @Test
  void nodesAndRoutersGetTheirLabels() {
    String yaml = render("node: {labels: {region: eu, disk: ssd}}\nrouter: {labels: {zone: eu-1}}");
    Container node = pod(yaml, "node").getContainers().getFirst();
    Container router = pod(yaml, "router").getContainers().getFirst();

    assertThat(ChartTest.environment(node, "HALCYON_NODE_LABELS"))
        .isEqualTo("host=$(MACHINE),disk=ssd,region=eu,zone=$(ZONE)");
    assertThat(ChartTest.environment(router, "HALCYON_ROUTER_LABELS"))
        .isEqualTo("region=eu,zone=eu-1");
  }

  @Test
  void aContinuousBackupReplacesTheSchedule() {
    String yaml = render(BACKUP.replace("}", ", continuous: true}"));
    var backup = Chart.named(yaml, Deployment.class, "shop-halcyon-backup").getSpec();

    assertThat(backup.getTemplate().getMetadata().getLabels())
        .containsAllEntriesOf(backup.getSelector().getMatchLabels());
    assertThat(backup.getTemplate().getSpec().getRestartPolicy()).isEqualTo("Always");
    assertThat(backup.getTemplate().getSpec().getContainers().getFirst().getArgs())
        .startsWith("backup", "continuous")
        .contains("--in=s3://backups/shop");
    assertThat(Chart.all(yaml, CronJob.class))
        .map(job -> job.getMetadata().getName())
        .containsExactlyInAnyOrder("shop-halcyon-restore", "shop-halcyon-backup-verify");
  }

  @Test
  void podsThatShareABackupVolumeRunOnOneMachine() {
    String backup =
        "backup: {enabled: true, place: /backups/a, volumeClaim: disk, continuous: true}\n";
    String yaml = render(backup);
    var writer = Chart.named(yaml, Deployment.class, "shop-halcyon-backup").getSpec().getTemplate();
    for (PodSpec pod :
        List.of(writer.getSpec(), pod(yaml, "restore"), pod(yaml, "backup-verify"))) {
      var rule =
          pod.getAffinity()
              .getPodAffinity()
              .getRequiredDuringSchedulingIgnoredDuringExecution()
              .getFirst();
      assertThat(rule.getTopologyKey()).isEqualTo("kubernetes.io/hostname");
      Map<String, String> wanted = rule.getLabelSelector().getMatchLabels();
      assertThat(writer.getMetadata().getLabels()).containsAllEntriesOf(wanted);
      assertThat(Chart.all(yaml, CronJob.class))
          .as("a job can start without the writer")
          .map(job -> job.getSpec().getJobTemplate().getSpec().getTemplate().getMetadata())
          .allSatisfy(job -> assertThat(job.getLabels()).containsAllEntriesOf(wanted));
    }

    String shared =
        "node: {podTemplate: {running: {disk: {spec: {accessModes: [ReadWriteMany]}}}}}";
    assertThat(pod(render(backup + shared), "restore").getAffinity()).isNull();
    assertThat(pod(render(BACKUP), "restore").getAffinity()).isNull();
  }

  @Test
  void everyJobHasADeadline() {
    String yaml =
        render(
            """
            backup: {enabled: true, place: 's3://b', deadlineSeconds: null, restoreDeadlineSeconds: 2000000,
                     verify: {deadlineSeconds: 900}}
            users: {secret: users}
            node: {scaleIn: {wait: 90m}}
            """);
    assertThat(Chart.all(yaml, CronJob.class))
        .map(job -> job.getSpec().getJobTemplate().getSpec().getActiveDeadlineSeconds())
        .containsExactly(86_400L, 2_000_000L, 900L);
    assertThat(Chart.all(yaml, Job.class))
        .map(job -> job.getSpec().getActiveDeadlineSeconds())
        .containsExactlyInAnyOrder(2 * 90 * 60 + 600L, 3600L);
    assertThat(
            Chart.named(yaml, Pod.class, "shop-halcyon-test").getSpec().getActiveDeadlineSeconds())
        .isPositive();
  }

  @Test
  void hooksTolerateWhatRoutersTolerate() {
    String yaml = render("router: {podTemplate: {spec: {tolerations: [{key: data}]}}}");
    assertThat(
            Chart.named(yaml, Job.class, "shop-halcyon-scale-in")
                .getSpec()
                .getTemplate()
                .getSpec()
                .getTolerations())
        .isEqualTo(pod(yaml, "router").getTolerations())
        .hasSize(1);
  }

  @Test
  void aProbeKeepsOneHandlerAndPortsAreAdded() {
    String values =
        """
        node: {podTemplate: {spec: {containers: [
          {name: node, livenessProbe: {tcpSocket: {port: grpc}}, ports: [{containerPort: 9010}]}]}}}
        """;
    Container node = pod(render(values), "node").getContainers().getFirst();
    assertThat(node.getLivenessProbe().getHttpGet()).isNull();
    assertThat(node.getLivenessProbe().getTcpSocket()).isNotNull();
    assertThat(node.getLivenessProbe().getFailureThreshold()).isEqualTo(6);
    assertThat(node.getPorts()).hasSize(4);
  }

  @Test
  void anEntryWithoutANameIsRefused() {
    assertThatThrownBy(() -> render("node: {podTemplate: {spec: {containers: [{image: agent}]}}}"))
        .hasMessageContaining("every entry of containers needs a name");
  }

  @Test
  void onlyBackupJobsHaveTheCloudIdentityAndTheirAccountKeepsItsName() {
    String yaml = render(BACKUP + "serviceAccount: {annotations: {role: backups}}");
    for (String job : List.of("backup", "backup-verify", "restore")) {
      assertThat(pod(yaml, job).getServiceAccountName()).isEqualTo("shop-halcyon");
    }
    assertThat(
            Chart.named(yaml, ServiceAccount.class, "shop-halcyon").getMetadata().getAnnotations())
        .containsEntry("role", "backups");
    for (String server : List.of("node", "router")) {
      String account = pod(yaml, server).getServiceAccountName();
      assertThat(Chart.named(yaml, ServiceAccount.class, account).getMetadata().getAnnotations())
          .isEmpty();
    }
  }

  private static List<NetworkPolicyPeer> scrapers(String yaml, String part, int port) {
    return Chart.named(yaml, NetworkPolicy.class, "shop-halcyon-" + part)
        .getSpec()
        .getIngress()
        .stream()
        .filter(
            rule -> rule.getPorts().stream().allMatch(each -> each.getPort().getIntVal() == port))
        .flatMap(rule -> rule.getFrom().stream())
        .toList();
  }

  @Test
  void aServiceMonitorLetsPrometheusReachTheMetricsOfNodesAndRouters() {
    String monitor = "metrics: {serviceMonitor: {enabled: true}}\n";
    String open = render(monitor);
    String named =
        render(monitor + "networkPolicy: {metricsFrom: [{ipBlock: {cidr: 10.0.0.0/8}}]}");
    Map.of("node", 7481, "router", 7480)
        .forEach((part, port) -> {
          assertThat(scrapers(render(""), part, port)).isEmpty();
          assertThat(scrapers(named, part, port))
              .singleElement()
              .matches(peer -> peer.getIpBlock() != null);
          NetworkPolicyPeer peer = scrapers(open, part, port).getFirst();
          assertThat(peer.getNamespaceSelector()).as("any namespace").isNotNull();
          assertThat(peer.getPodSelector().getMatchExpressions().getFirst().getValues())
              .contains("prometheus");
        });
  }

  @Test
  void anAlertCountsTheTargetsOfEachService() {
    assertThat(
            render(
                "node: {count: 5}\nmetrics: {serviceMonitor: {enabled: true}, rules: {enabled: true}}"))
        .contains(
            "(sum(up{namespace=\"data\", service=\"shop-halcyon-nodes\"}) or vector(0)) < 5",
            "(sum(up{namespace=\"data\", service=\"shop-halcyon-routers\"}) or vector(0)) < 1");
  }

  @Test
  void unknownZonesAreReported() {
    String warning = "halcyon.io/zones";
    assertThat(render("")).contains(warning);
    assertThat(Chart.renderFile("1.35.1-gke.7", OWN_SECRETS)).doesNotContain(warning);
    assertThat(Chart.renderFile("1.35.0", OWN_SECRETS + "topology: {zoneKey: room}"))
        .contains(warning);
  }

  @Test
  void nodesCanReadTheirZonesFromTheApiServer() {
    String yaml = render(BACKUP + "topology: {readNodeLabels: true}\nnode: {labels: {rack: r1}}");
    PodSpec pod = pod(yaml, "node");
    Container init = pod.getInitContainers().getFirst();
    Container node = pod.getContainers().getFirst();

    assertThat(yaml).doesNotContain("halcyon.io/zones");
    assertThat(init.getArgs())
        .startsWith("admin", "node", "kubernetes-labels")
        .contains("--to=" + ChartTest.environment(node, "HALCYON_CONFIG"), "--label=rack=r1");
    assertThat(node.getEnv()).map(EnvVar::getName).doesNotContain("HALCYON_NODE_LABELS");
    assertThat(init.getVolumeMounts()).map(VolumeMount::getName).contains("account", "labels");
    assertThat(node.getVolumeMounts())
        .map(VolumeMount::getName)
        .contains("labels")
        .doesNotContain("account");
    ClusterRoleBinding binding = Chart.all(yaml, ClusterRoleBinding.class).getFirst();
    assertThat(binding.getSubjects().getFirst().getName()).isEqualTo(pod.getServiceAccountName());
    assertThat(Chart.named(yaml, ClusterRole.class, binding.getRoleRef().getName()).getRules())
        .singleElement()
        .matches(rule ->
            rule.getResources().equals(List.of("nodes")) && rule.getVerbs().equals(List.of("get")));
  }
}
