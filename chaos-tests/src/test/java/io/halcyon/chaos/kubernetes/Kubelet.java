package io.halcyon.chaos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.Capability;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarSource;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.halcyon.chaos.run.ThisBuild;
import io.halcyon.core.testing.Eventually;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.startupcheck.StartupCheckStrategy;
import org.testcontainers.containers.wait.strategy.WaitAllStrategy;
import org.testcontainers.utility.DockerImageName;

/// Runs pods as containers of this build's image, in a dedicated network. A container gets exactly
/// the command, environment, user, limits, restrictions and volumes of its pod spec.
final class Kubelet implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofMinutes(4);
  private static final int LOG_CHARACTERS = 20_000;

  private final Path directory;
  private final Network network = Network.newNetwork();
  private final HttpClient http = HttpClient.newHttpClient();
  private final List<GenericContainer<?>> containers = new ArrayList<>();
  private final Map<String, Map<String, byte[]>> secrets = new HashMap<>();
  private final Map<String, Map<String, String>> configMaps = new HashMap<>();

  /// @param directory holds the volumes
  Kubelet(Path directory) {
    this.directory = directory;
  }

  void secret(String name, Map<String, byte[]> entries) {
    secrets.put(name, entries);
  }

  void configMap(ConfigMap map) {
    configMaps.put(map.getMetadata().getName(), map.getData());
  }

  /// A pod that has been started.
  final class Running {
    private final PodSpec spec;
    private final Container container;
    private final GenericContainer<?> started;

    private Running(PodSpec spec, GenericContainer<?> started) {
      this.spec = spec;
      this.container = spec.getContainers().getFirst();
      this.started = started;
    }

    /// Returns the `host:port` at which this machine reaches the named port of the pod.
    String address(String port) {
      int inside =
          container.getPorts().stream()
              .filter(each -> each.getName().equals(port))
              .findAny()
              .orElseThrow()
              .getContainerPort();
      return started.getHost() + ":" + started.getMappedPort(inside);
    }

    String ip() {
      return String.valueOf(
          started
              .getContainerInfo()
              .getNetworkSettings()
              .getNetworks()
              .values()
              .iterator()
              .next()
              .getIpAddress());
    }

    String log() {
      return started.getLogs();
    }

    /// Returns the body of an HTTP page, or empty unless the status is 200.
    Optional<String> page(String port, String path) {
      var request =
          HttpRequest.newBuilder(URI.create("http://" + address(port) + path))
              .timeout(Duration.ofSeconds(30))
              .build();
      return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
          .handle((answer, _) ->
              Optional.ofNullable(answer)
                  .filter(each -> each.statusCode() == 200)
                  .map(HttpResponse::body))
          .join();
    }

    void awaitReady() {
      for (Probe probe :
          List.of(
              container.getStartupProbe(),
              container.getReadinessProbe(),
              container.getLivenessProbe())) {
        await(
            "a probe to succeed",
            () -> {
              assertThat(started.isRunning()).as(this::log).isTrue();
              return page(probe.getHttpGet().getPort().getStrVal(), probe.getHttpGet().getPath())
                  .isPresent();
            });
      }
    }

    /// Waits for the container to exit and returns its exit code.
    long awaitEnd() {
      await("the container to exit", () -> !started.isRunning());
      return Objects.requireNonNull(started.getCurrentContainerInfo().getState().getExitCodeLong());
    }

    /// Stops the container as Kubernetes deletes a pod: the preStop hook, SIGTERM, and SIGKILL
    /// after the grace period.
    long delete() throws IOException, InterruptedException {
      if (container.getLifecycle() != null) {
        String[] hook =
            container.getLifecycle().getPreStop().getExec().getCommand().toArray(String[]::new);
        assertThat(started.execInContainer(hook).getExitCode()).isZero();
      }
      started
          .getDockerClient()
          .stopContainerCmd(started.getContainerId())
          .withTimeout(spec.getTerminationGracePeriodSeconds().intValue())
          .exec();
      return awaitEnd();
    }

    private void await(String what, Eventually.Condition<RuntimeException> condition) {
      try {
        Eventually.holds(what, PATIENCE, condition);
      } catch (AssertionError e) {
        throw new AssertionError(e.getMessage() + "\n" + logs(), e);
      }
    }
  }

  /// Returns the log tails of all running pods, because the cause of a timeout is often in another
  /// pod.
  private String logs() {
    StringBuilder all = new StringBuilder();
    for (GenericContainer<?> each : containers) {
      if (each.isRunning()) {
        String log = each.getLogs();
        all.append("\n== ").append(each.getNetworkAliases()).append('\n');
        all.append(log, Math.max(0, log.length() - LOG_CHARACTERS), log.length());
      }
    }
    return all.toString();
  }

  /// Starts a pod without waiting for readiness.
  ///
  /// @param hostNames the DNS names that services would give the pod
  Running start(String name, PodSpec spec, String... hostNames) throws IOException {
    Container container = spec.getContainers().getFirst();
    List<Bind> binds = new ArrayList<>();
    for (VolumeMount mount : container.getVolumeMounts()) {
      binds.add(
          Bind.parse(
              volume(name, spec, mount.getName())
                  + ":"
                  + mount.getMountPath()
                  + (Objects.equals(mount.getReadOnly(), true) ? ":ro" : ":rw")));
    }
    GenericContainer<?> made =
        container()
            .withNetworkAliases(hostNames)
            .withEnv(environment(name, container))
            .withCommand(container.getArgs().toArray(String[]::new))
            .withExposedPorts(
                container.getPorts().stream()
                    .map(ContainerPort::getContainerPort)
                    .toArray(Integer[]::new))
            .withCreateContainerCmdModifier(command -> confine(command, spec, binds));
    made.start();
    return new Running(spec, made);
  }

  /// Starts another container that takes the first free IP address, as happens to the address of a
  /// deleted pod.
  void takeAddress() throws IOException {
    container()
        .withCreateContainerCmdModifier(command -> command.withEntrypoint("sleep"))
        .withCommand("1h")
        .start();
  }

  private GenericContainer<?> container() throws IOException {
    GenericContainer<?> made =
        new GenericContainer<>(DockerImageName.parse(ThisBuild.image()))
            .withNetwork(network)
            .withStartupCheckStrategy(new Unchecked())
            .waitingFor(new WaitAllStrategy());
    containers.add(made);
    return made;
  }

  /// Skips the startup check, because a job may exit before the check runs.
  private static final class Unchecked extends StartupCheckStrategy {
    @Override
    public StartupStatus checkStartupState(DockerClient client, String container) {
      return StartupStatus.SUCCESSFUL;
    }
  }

  private static void confine(CreateContainerCmd command, PodSpec spec, List<Bind> binds) {
    Container container = spec.getContainers().getFirst();
    if (!container.getCommand().isEmpty()) {
      command.withEntrypoint(container.getCommand());
    }
    var security = container.getSecurityContext();
    command.withUser(
        spec.getSecurityContext().getRunAsUser() + ":" + spec.getSecurityContext().getRunAsGroup());
    Objects.requireNonNull(command.getHostConfig())
        .withBinds(binds)
        .withReadonlyRootfs(security.getReadOnlyRootFilesystem())
        .withCapDrop(
            security.getCapabilities().getDrop().stream()
                .map(Capability::valueOf)
                .toArray(Capability[]::new))
        .withSecurityOpts(List.of("no-new-privileges=" + !security.getAllowPrivilegeEscalation()))
        .withMemory(
            Quantity.getAmountInBytes(container.getResources().getLimits().get("memory"))
                .longValue());
  }

  /// Returns the directory of a volume. A volume that the spec does not list is the pod's own
  /// volume claim.
  Path volume(String pod, PodSpec spec, String name) throws IOException {
    Volume volume =
        spec.getVolumes().stream()
            .filter(each -> each.getName().equals(name))
            .findAny()
            .orElseGet(Volume::new);
    var claim = volume.getPersistentVolumeClaim();
    Path place =
        volume.getEmptyDir() == null && volume.getSecret() == null
            ? Files.createDirectories(
                directory.resolve(claim == null ? name + "-" + pod : claim.getClaimName()))
            : Files.createTempDirectory(directory, name);
    int group = spec.getSecurityContext().getFsGroup().intValue();
    share(place, group, 0770);
    if (volume.getSecret() != null) {
      for (var entry :
          Objects.requireNonNull(secrets.get(volume.getSecret().getSecretName())).entrySet()) {
        share(
            Files.write(place.resolve(entry.getKey()), entry.getValue()),
            group,
            volume.getSecret().getDefaultMode());
      }
    }
    return place;
  }

  private static void share(Path file, int group, int mode) throws IOException {
    Files.setAttribute(file, "unix:gid", group);
    Files.setAttribute(file, "unix:mode", mode);
  }

  private Map<String, String> environment(String pod, Container container) {
    Map<String, String> environment = new HashMap<>();
    for (EnvVar variable : container.getEnv()) {
      String value =
          variable.getValueFrom() == null ? variable.getValue() : of(variable.getValueFrom(), pod);
      for (Map.Entry<String, String> known : environment.entrySet()) {
        value = value.replace("$(" + known.getKey() + ")", known.getValue());
      }
      environment.put(variable.getName(), value);
    }
    return environment;
  }

  private String of(EnvVarSource source, String pod) {
    var entry = source.getConfigMapKeyRef();
    if (entry != null) {
      return Objects.requireNonNull(
          configMaps.getOrDefault(entry.getName(), Map.of()).get(entry.getKey()));
    }
    return switch (source.getFieldRef().getFieldPath()) {
      case "metadata.name" -> pod;
      case "spec.nodeName" -> "machine-of-" + pod;
      case "metadata.labels['topology.kubernetes.io/zone']" -> "zone-of-" + pod;
      // Docker assigns the IP address only at startup, and its DNS names follow immediately.
      case "status.podIP", "metadata.labels['topology.kubernetes.io/region']" -> "";
      default -> throw new AssertionError("no such field here: " + source);
    };
  }

  @Override
  public void close() {
    containers.forEach(GenericContainer::stop);
    network.close();
    http.close();
  }
}
