package io.halcyon.chaos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Upgrades and restarts of a release that is running.
@Tag("environment") // Helm's library is built for Linux on amd64 only
class ChartUpgradeTest {
  private static final String WITH_HOOK = "{name: node, lifecycle: {preStop: {exec: {}}}}";
  private static final String WITHOUT_HOOK = "{name: node}";

  /// Renders the chart over a StatefulSet of three pods.
  ///
  /// @param values entries of `node`
  private static PodSpec upgrade(String values, String size, String container, int... readyPods) {
    String pods =
        Arrays.stream(readyPods)
            .mapToObj(
                "shop-halcyon-node-%d: {status: {conditions: [{type: Ready, status: 'True'}]}}, "
                    ::formatted)
            .collect(Collectors.joining());
    String yaml =
        """
        tls: {nodeSecret: node, routerSecret: router}
        node: {%s, podTemplate: {running: {%s shop-halcyon-node: {
          metadata: {name: shop-halcyon-node},
          status: {readyReplicas: %d},
          spec: {replicas: 3, template: {spec: {containers: [%s]}},
                 volumeClaimTemplates: [{spec: {resources: {requests: {storage: %s}}}}]}}}}}
        """
            .formatted(values, pods, readyPods.length, container, size);
    return Chart.named(Chart.renderFile("1.27.0", yaml), StatefulSet.class, "shop-halcyon-node")
        .getSpec()
        .getTemplate()
        .getSpec();
  }

  @Test
  void aDeletedNodeWaitsForTheQuorumAlsoWithTheValuesOfAnOlderChart() {
    PodSpec pod = upgrade("quorumWaitSeconds: null", "20Gi", WITHOUT_HOOK, 0, 1, 2);
    Container node = pod.getContainers().getFirst();

    assertThat(node.getLifecycle().getPreStop().getExec().getCommand())
        .anyMatch(word -> word.contains("/prepare-stop"))
        .endsWith("604800");
    assertThat(pod.getTerminationGracePeriodSeconds()).isEqualTo(604_800 + 45);
    assertThat(node.getLivenessProbe().getTerminationGracePeriodSeconds()).isEqualTo(45);
    assertThat(node.getStartupProbe().getTerminationGracePeriodSeconds()).isEqualTo(45);
    assertThat(node.getCommand()).endsWith("bound-shutdown", "45", "halcyon");
  }

  private static String over(String running, String join) {
    return Chart.renderFile(
        "1.33.0",
        """
        tls: {nodeSecret: node, routerSecret: router}
        cluster: {join: [%s]}
        node: {podTemplate: {running: {%s}}}
        """
            .formatted(join, running));
  }

  private static String overRelease(String label, String tag, int pods) {
    return over(
        """
        shop-halcyon-node: {status: {replicas: %d, readyReplicas: %<d},
          spec: {replicas: %<d, template: {spec: {containers: [{name: node, image: 'halcyon:%s'}]}},
          volumeClaimTemplates: [{spec: {resources: {requests: {storage: 20Gi}}}}]},
          metadata: {name: shop-halcyon-node, labels: {app.kubernetes.io/version: %s}}}\
        """
            .formatted(pods, tag, label),
        "");
  }

  @ParameterizedTest
  @CsvSource({"0.1.0-SNAPSHOT, own-build", "0.4.0, 0.4.0", "0.5.0, 0.4.0"})
  void aReleaseBeforeThePreviousOneMustBeStoppedFirst(String label, String tag) {
    assertThatThrownBy(() -> overRelease(label, tag, 3))
        .hasMessageContaining(
            "scale --replicas=0 deployment/shop-halcyon-router statefulset/shop-halcyon-node");
    assertThat(overRelease(label, tag, 0)).contains("kind: StatefulSet");
    assertThat(overRelease(label, "0.5.0", 3)).contains("kind: StatefulSet");
  }

  @ParameterizedTest
  @CsvSource({"0, 3, 3", "1, 3, 0", "0, 0, 0"})
  void aReleaseThatHasHadAClusterCreatesNoOther(int ready, String before, String after) {
    String running =
        """
        shop-halcyon-contacts: {data: {count: '%s'}},
          shop-halcyon-node: {metadata: {name: shop-halcyon-node}, status: {readyReplicas: %d},
          spec: {replicas: 3, template: {spec: {containers: [%s]}},
          volumeClaimTemplates: [{spec: {resources: {requests: {storage: 20Gi}}}}]}}\
        """
            .formatted(before, ready, WITH_HOOK);

    assertThat(Chart.named(over(running, ""), ConfigMap.class, "shop-halcyon-contacts").getData())
        .containsEntry("count", after);
  }

  @ParameterizedTest
  @ValueSource(strings = {".data.svc.cluster.local:7410", ".data.svc:7410", ".data:7410", ":7410"})
  void noReleaseJoinsOneThatCouldCreateASecondCluster(String suffix) {
    String first = "first-halcyon-contacts: {data: {count: '%d'}}";
    String join = "'first-halcyon-node-0.first-halcyon-nodes" + suffix + "'";

    assertThatThrownBy(() -> over(first.formatted(3), join))
        .hasMessageContaining("first-halcyon in namespace data would create a second cluster");
    assertThat(over(first.formatted(0), join)).contains("kind: StatefulSet");
  }

  @ParameterizedTest
  @ValueSource(strings = {"LoadBalancer", "NodePort"})
  void thePortWithoutALoginIsNotPublished(String type) {
    Service service =
        Chart.named(Chart.render("service.type", type), Service.class, "shop-halcyon");

    assertThat(service.getSpec().getPorts()).map(ServicePort::getPort).containsExactly(7400, 7432);
  }

  @Test
  void aRestartedNodeServesForTenSecondsBeforeItsPodIsReady() {
    var probe =
        upgrade("count: 3", "20Gi", WITH_HOOK).getContainers().getFirst().getReadinessProbe();

    assertThat((probe.getSuccessThreshold() - 1) * probe.getPeriodSeconds())
        .isGreaterThanOrEqualTo(10);
  }

  @Test
  void podsThatCannotWaitAreNotRestartedAboveOneThatIsDown() {
    assertThatThrownBy(() -> upgrade("count: 3", "20Gi", WITHOUT_HOOK, 1, 2))
        .hasMessageContaining("restart shop-halcyon-node-1 while shop-halcyon-node-0 is not ready");

    PodSpec forced = upgrade("quorumWaitSeconds: 0", "20Gi", WITHOUT_HOOK, 1, 2);
    assertThat(forced.getContainers().getFirst().getLifecycle()).isNull();
    assertThat(forced.getContainers().getFirst().getCommand()).isEmpty();
    assertThat(forced.getTerminationGracePeriodSeconds()).isEqualTo(45);
  }

  @Test
  void anUpgradeThatCostsNoQuorumMayRepairADegradedCluster() {
    assertThat(upgrade("count: 3", "20Gi", WITH_HOOK, 1, 2)).isNotNull();
    assertThat(upgrade("count: 3", "20Gi", WITHOUT_HOOK, 0, 1)).isNotNull();
    assertThat(upgrade("count: 3", "20Gi", WITHOUT_HOOK)).isNotNull();
  }

  @ParameterizedTest
  @CsvSource({"1.5Gi, 1536Mi", "1024Gi, 1Ti", "0.1Gi, 107374182400m", "1.5M, 1500k"})
  void aSizeThatKubernetesHasRewrittenIsNoChange(String value, String stored) {
    assertThat(upgrade("storage: {size: " + value + "}", stored, WITH_HOOK)).isNotNull();
  }

  @Test
  void aChangeOfTheVolumesIsRefusedWithWhatToDo() {
    assertThatThrownBy(() -> upgrade("storage: {size: 1Ti}", "20Gi", WITH_HOOK))
        .hasMessageContaining(
            "kubectl -n data patch pvc data-shop-halcyon-node-0 data-shop-halcyon-node-1"
                + " data-shop-halcyon-node-2 -p")
        .hasMessageContaining("{\"storage\":\"1Ti\"}")
        .hasMessageContaining("delete statefulset shop-halcyon-node --cascade=orphan");
    assertThatThrownBy(() -> upgrade("storage: {size: 20G}", "20Gi", WITH_HOOK))
        .hasMessageContaining("cannot shrink volumes. Set node.storage.size=20Gi");
    assertThatThrownBy(() -> upgrade("storage: {className: fast}", "20Gi", WITH_HOOK))
        .hasMessageContaining("node.storage.className is \"fast\"");
  }
}
