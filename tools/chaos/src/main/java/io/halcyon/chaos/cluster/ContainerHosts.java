package io.halcyon.chaos.cluster;

import com.github.dockerjava.api.model.Bind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Runs each server in a container of the project's image. The containers share a private network
/// whose gateway is the host machine.
///
/// Each start of a server creates a new Testcontainers container at the same address, like a pod.
/// While the server is down, the address is unassigned. Its directories are volumes backed by those
/// of the run, so that a test can inspect and corrupt the server's files.
final class ContainerHosts implements Hosts {

  private final String name = "halcyon-chaos-" + ProcessHandle.current().pid();
  private final ContainerEngine engine;
  private final String image;
  private final String user;
  private final Subnet subnet;
  private final Firewalls firewalls;
  private final Map<ServerId, ProcessHandle> processes = new HashMap<>();
  private final Map<ServerId, ServerContainer> containers = new ConcurrentHashMap<>();

  /// @throws IllegalStateException if the machine has no engine ({@link ContainerEngine#obstacle}),
  ///   or no such image
  ContainerHosts(List<ServerId> servers, String image) {
    ContainerEngine.obstacle()
        .ifPresent(reason -> {
          throw new IllegalStateException(reason);
        });
    this.engine = new ContainerEngine();
    this.image = image;
    this.user = user();
    engine.removeAbandoned();
    this.subnet = Subnet.free(servers);
    this.firewalls = new Firewalls(subnet.addresses(), this::entry);
    engine.run("network", "create", engine.label(), "--subnet", subnet.start() + "0/24", name);
  }

  /// Returns the user that the image runs as.
  private String user() {
    try {
      return engine.run("image", "inspect", "--format", "{{.Config.User}}", image);
    } catch (IllegalStateException e) {
      throw new IllegalStateException(
          "no image %s; on Debian deploy/docker/prepare-debian.sh builds it: %s"
              .formatted(image, e.getMessage()),
          e);
    }
  }

  @Override
  public String host(ServerId server) {
    return subnet.address(server);
  }

  @Override
  public int port(ServerId server, Listener listener) {
    return Subnet.port(server, listener);
  }

  @Override
  public ServerIncarnation.Starter prepare(
      ServerId server, ServerLaunch launch, List<String> arguments, List<Path> directories) {
    List<Bind> volumes =
        directories.stream().map(each -> Bind.parse(volume(each) + ":" + each)).toList();
    return log -> {
      ServerContainer container =
          new ServerContainer(image)
              .withLabels(engine.labels())
              .withNetworkMode(name)
              .withCreateContainerCmdModifier(
                  create -> create.withName(name + "-" + server).withIpv4Address(host(server)))
              .withEnv("JDK_JAVA_OPTIONS", launch.flagsElsewhere())
              .withCommand(arguments.toArray(String[]::new));
      // If Testcontainers knew of the volumes, it would fetch an image to test whether mounts work.
      container.withCreateContainerCmdModifier(
          create -> Objects.requireNonNull(create.getHostConfig()).withBinds(volumes));
      Optional.ofNullable(containers.put(server, container)).ifPresent(ServerContainer::stop);
      ServerIncarnation incarnation = container.live(log);
      incarnation.process().ifPresent(process -> processes.put(server, process));
      firewalls.renewed(server);
      return incarnation;
    };
  }

  /// Makes a directory a volume, which the image's user may write.
  private String volume(Path directory) {
    try {
      Files.createDirectories(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Shell.run("chown", "-R", user, directory.toString());
    String volume = name + "-" + directory.getFileName();
    String device = "--opt=device=" + directory;
    engine.run(
        "volume", "create", engine.label(), "--opt=type=none", "--opt=o=bind", device, volume);
    return volume;
  }

  @Override
  public Optional<Network> network() {
    return Optional.of(firewalls);
  }

  /// A container that does not run has no network to enter.
  private Optional<List<String>> entry(ServerId server) {
    return Optional.ofNullable(processes.get(server))
        .filter(ProcessHandle::isAlive)
        .map(process -> List.of("nsenter", "--net=/proc/" + process.pid() + "/ns/net"));
  }

  @Override
  public void close() {
    containers.values().forEach(ServerContainer::stop);
    engine.removeOwn();
  }
}
