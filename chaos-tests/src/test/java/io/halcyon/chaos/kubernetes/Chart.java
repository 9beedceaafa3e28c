package io.halcyon.chaos.kubernetes;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.marcnuri.helm.Helm;
import com.marcnuri.helm.TemplateCommand;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscaler;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.rbac.ClusterRole;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBinding;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/// The chart, rendered by Helm itself.
final class Chart {
  static final Path DIRECTORY =
      Path.of("..", "deploy", "k8s", "halcyon").toAbsolutePath().normalize();

  private static final Map<String, Class<? extends HasMetadata>> TYPES =
      Map.ofEntries(
          Map.entry("StatefulSet", StatefulSet.class),
          Map.entry("Deployment", Deployment.class),
          Map.entry("Secret", Secret.class),
          Map.entry("Service", Service.class),
          Map.entry("ServiceAccount", ServiceAccount.class),
          Map.entry("PodDisruptionBudget", PodDisruptionBudget.class),
          Map.entry("HorizontalPodAutoscaler", HorizontalPodAutoscaler.class),
          Map.entry("NetworkPolicy", NetworkPolicy.class),
          Map.entry("ConfigMap", ConfigMap.class),
          Map.entry("CronJob", CronJob.class),
          Map.entry("ClusterRole", ClusterRole.class),
          Map.entry("ClusterRoleBinding", ClusterRoleBinding.class),
          Map.entry("Job", Job.class),
          Map.entry("Pod", Pod.class));

  /// Stands in for the secrets of a cluster; the schema admits anything here.
  static final String SECRETS = "node.podTemplate.secrets";

  /// Stands in for the other objects of a cluster, by name.
  static final String RUNNING = "node.podTemplate.running";

  private static final ObjectMapper JSON = new ObjectMapper();

  private static final Path WITH_HOOKS = copyWithHooksShown();

  private Chart() {}

  /// Helm's library leaves hooks out of what it renders, so their annotation gets another name.
  private static Path copyWithHooksShown() {
    try (Stream<Path> files = Files.walk(DIRECTORY)) {
      Path copy = Files.createTempDirectory(Path.of("target"), "chart").toAbsolutePath();
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path to = copy.resolve(DIRECTORY.relativize(file));
        Files.createDirectories(to.getParent());
        String text = Files.readString(file).replace("helm.sh/hook:", "helm.sh/hook-shown:");
        if (file.endsWith("tls.yaml")) {
          text =
              text.replace(".Capabilities.APIVersions.Has \"v1/Secret\"", "true")
                  .replaceAll(
                      "lookup \"v1\" \"Secret\" \\S+",
                      "index (default dict \\$.Values." + SECRETS + ")");
        }
        text =
            text.replaceAll(
                "lookup \"\\S+\" \"(?:StatefulSet|Pod|PersistentVolumeClaim|ConfigMap)\" (\\S*)\\.Release\\.Namespace",
                "index (default dict $1.Values." + RUNNING + ")");
        text =
            text.replace(
                "lookup \"v1\" \"ConfigMap\" $namespace",
                "index (default dict $.Values." + RUNNING + ")");
        Files.writeString(to, text);
      }
      return copy;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Renders it as release `shop` in namespace `data`.
  ///
  /// @param values name and value in turn
  static String render(String... values) {
    return renderAs("shop", "data", values);
  }

  static String renderAs(String release, String namespace, String... values) {
    TemplateCommand command =
        new Helm(WITH_HOOKS)
            .template()
            .withName(release)
            .withNamespace(namespace)
            .withKubeVersion("1.33.0");
    for (int i = 0; i < values.length; i += 2) {
      command.set(values[i], values[i + 1]);
    }
    return command.call();
  }

  /// Renders it as release `shop` in namespace `data`, with values in YAML.
  static String renderFile(String kubernetes, String values) {
    try {
      Path file = Files.createTempFile(Path.of("target"), "values", ".yaml").toAbsolutePath();
      try {
        return new Helm(WITH_HOOKS)
            .template()
            .withName("shop")
            .withNamespace("data")
            .withKubeVersion(kubernetes)
            .withValuesFile(Files.writeString(file, values))
            .call();
      } finally {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns the objects of a rendering, as maps.
  static List<Map<String, Object>> objects(String yaml) {
    List<Map<String, Object>> objects = new ArrayList<>();
    for (Object each : new Load(LoadSettings.builder().build()).loadAllFromString(yaml)) {
      if (each instanceof Map<?, ?> map) {
        Map<String, Object> object = new LinkedHashMap<>();
        map.forEach((key, value) -> object.put(String.valueOf(key), value));
        objects.add(object);
      }
    }
    return objects;
  }

  /// Returns an object with Kubernetes' types; fields that these do not have are kept apart.
  static HasMetadata typed(Map<String, Object> object) {
    String kind = String.valueOf(object.get("kind"));
    Class<? extends HasMetadata> type =
        Objects.requireNonNull(TYPES.get(kind), () -> "no type for " + kind);
    return JSON.convertValue(object, type);
  }

  static boolean isOfTheOperator(Map<String, Object> object) {
    return String.valueOf(object.get("apiVersion")).startsWith("monitoring.coreos.com/");
  }

  static <T extends HasMetadata> List<T> all(String yaml, Class<T> type) {
    return objects(yaml).stream()
        .filter(object -> !isOfTheOperator(object))
        .map(Chart::typed)
        .filter(type::isInstance)
        .map(type::cast)
        .toList();
  }

  static <T extends HasMetadata> T named(String yaml, Class<T> type, String name) {
    return all(yaml, type).stream()
        .filter(each -> each.getMetadata().getName().equals(name))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no " + type.getSimpleName() + " " + name));
  }
}
