package io.halcyon.cli.cluster;

import io.halcyon.certificates.LocalCertificates;
import io.halcyon.certificates.Subject;
import io.halcyon.chaos.launcher.HttpProbe;
import io.halcyon.chaos.launcher.JvmCommand;
import io.halcyon.chaos.launcher.Processes;
import io.halcyon.chaos.launcher.ServerArguments;
import io.halcyon.cli.input.TextInput;
import io.halcyon.cli.server.JvmDefaults;
import io.halcyon.cli.server.ServerConfig;
import io.halcyon.core.config.ConfigLoader;
import io.halcyon.core.runtime.Machine;
import io.halcyon.node.membership.InitialState;
import io.halcyon.node.placement.NodeCapacities;
import io.halcyon.proto.internal.v1.HelloResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// Starts the processes of members and finds them again. A process is only touched if its PID and
/// start time match those recorded when it was started.
final class MemberProcess {
  private static final Path SETSID = Path.of("/usr/bin/setsid");
  private static final String CONSOLE_PORT = "router.console.https-port";
  private static final Duration HTTP_TIMEOUT = Duration.ofSeconds(1);

  /// All members share this machine's cores with the user, and each compiles the same code. With
  /// the JVM's default inlining, compilation takes much of the CPU for minutes. Less inlining
  /// speeds up the first minutes (docs/reference/benchmarks.md), but does not suit long-running
  /// servers.
  private static final List<String> LESS_INLINING =
      List.of("-XX:MaxInlineLevel=9", "-XX:InlineSmallCode=1200", "-XX:FreqInlineSize=150");

  private static final List<String> JVM_FLAGS =
      List.of(
          "-Xlog:cds=off",
          "-Xlog:cds+dynamic=off",
          // Else loading classes costs several full collections.
          "-XX:MetaspaceSize=256m");

  /// The flags inherited from the launcher: the class data archive and huge pages.
  private static final Pattern INHERITED =
      Pattern.compile("-XX:(SharedArchiveFile=.*|\\+UseTransparentHugePages)");

  private MemberProcess() {}

  /// Starts a member in the background; it outlives this process.
  ///
  /// @return the member with its process recorded
  static Member start(Member member, ClusterManifest cluster, Path directory) throws IOException {
    List<String> arguments = new ArrayList<>(arguments(member, cluster, directory));
    arguments.addAll(consoleFlags(member, cluster));
    JvmCommand jvm = jvm(cluster).with(List.of(ClusterLinks.file(directory).jvmFlag(member.id())));
    Process process = Processes.start(halcyon(arguments, jvm), log(member, directory));
    return member.running(process.pid(), Processes.startMillis(process.toHandle()));
  }

  /// Returns why a member would refuse its settings; empty if it accepts them. A JVM like the
  /// member's decides, because some defaults follow its heap.
  static Optional<String> settingsProblem(Member member, ClusterManifest cluster, Path directory)
      throws IOException, InterruptedException {
    List<String> arguments = new ArrayList<>(arguments(member, cluster, directory));
    arguments.addFirst("config");
    Process process =
        halcyon(arguments, jvm(cluster)).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
    try (InputStream errors = process.getErrorStream()) {
      String message = new String(errors.readAllBytes(), StandardCharsets.UTF_8).strip();
      return process.waitFor() == 0
          ? Optional.empty()
          : Optional.of(message.replaceFirst("^error: ", ""));
    }
  }

  private static ProcessBuilder halcyon(List<String> arguments, JvmCommand jvm) {
    List<String> command = new ArrayList<>();
    if (Files.isExecutable(SETSID)) {
      // In its own session, the process survives the closing of the terminal.
      command.add(SETSID.toString());
    }
    command.addAll(jvm.commandLine(arguments));
    ProcessBuilder builder = Processes.builder(command);
    // The configuration for commands must not reach the servers.
    builder.environment().remove("HALCYON_CONFIG");
    // What the compilers have freed stays resident in each of glibc's arenas, eight for each core.
    builder.environment().putIfAbsent("MALLOC_ARENA_MAX", "2");
    return builder;
  }

  private static JvmCommand jvm(ClusterManifest cluster) {
    JvmCommand jvm =
        JvmCommand.ofThisProcess()
            .with(JVM_FLAGS)
            .with(LESS_INLINING)
            .with(jvmDefaults().ofLocalMember(cluster.members().size()))
            .inheriting(INHERITED.asMatchPredicate());
    String more = System.getenv("HALCYON_JAVA_OPTS");
    return more == null || more.isBlank() ? jvm : jvm.with(List.of(more.strip().split("\\s+")));
  }

  private static List<String> arguments(Member member, ClusterManifest cluster, Path directory) {
    List<String> arguments =
        new ArrayList<>(
            member.isNode() ? nodeFlags(member, cluster, directory) : routerFlags(member, cluster));
    if (cluster.tls()) {
      arguments.addAll(tlsFlags(member, ClusterManifest.certificates(directory).toAbsolutePath()));
    }
    if (!member.isNode() && cluster.defaultIsolation() != null) {
      arguments.add("--default-isolation=" + cluster.defaultIsolation());
    }
    if (!cluster.config().isEmpty()) {
      arguments.add("--config=" + cluster.config());
    }
    return arguments;
  }

  /// The routers share their settings but cannot share a port, so each takes the next one.
  private static List<String> consoleFlags(Member member, ClusterManifest cluster)
      throws IOException {
    int position = cluster.routers().stream().map(Member::name).toList().indexOf(member.name());
    if (position < 1) {
      return List.of();
    }
    ConfigLoader<ServerConfig> settings = ConfigLoader.of("", ServerConfig.DEFAULT);
    if (!cluster.config().isEmpty()) {
      try (TextInput text = new TextInput(Files.newInputStream(Path.of(cluster.config())))) {
        settings.file(cluster.config(), text.readAllAsString());
      }
    }
    long first = settings.environment(System.getenv(), Set.of()).integer(CONSOLE_PORT);
    return first == 0 ? List.of() : List.of("--" + CONSOLE_PORT + "=" + (first + position));
  }

  private static List<String> nodeFlags(Member node, ClusterManifest cluster, Path directory) {
    boolean first = Integer.parseInt(node.name().substring(1)) <= cluster.firstNodes();
    return ServerArguments.node(
        directory.resolve(node.name()),
        node.address(),
        ClusterManifest.HOST + ":" + node.peerPort(),
        node.httpAddress(),
        new ServerArguments.Membership(
            cluster.contacts(),
            first ? cluster.firstNodes() : 0,
            cluster.shards(),
            replication(cluster)));
  }

  private static int replication(ClusterManifest cluster) {
    return cluster.firstNodes() >= 3 ? 3 : 1;
  }

  /// Returns why the first nodes would refuse to create the cluster with its number of shards.
  static Optional<String> shardsProblem(ClusterManifest cluster) {
    long heap = jvmDefaults().localHeapBytes(cluster.members().size());
    HelloResponse node =
        HelloResponse.newBuilder()
            .setReplicasMax(NodeCapacities.ofHeap(heap).getReplicasMax())
            .build();
    return InitialState.refusal(
        Collections.nCopies(cluster.firstNodes(), node), cluster.shards(), replication(cluster));
  }

  private static JvmDefaults jvmDefaults() {
    return new JvmDefaults(Machine.current(), System.getenv());
  }

  private static List<String> routerFlags(Member router, ClusterManifest cluster) {
    return ServerArguments.router(
        cluster.contacts(),
        ClusterManifest.HOST,
        router.port(),
        router.httpPort(),
        router.peerPort());
  }

  private static List<String> tlsFlags(Member member, Path certificates) {
    LocalCertificates files = new LocalCertificates(certificates);
    Subject subject = member.isNode() ? Subject.NODE : Subject.ROUTER;
    String prefix = "--" + subject.commonName() + ".tls.";
    return List.of(
        prefix + "ca=" + files.authority(),
        prefix + "cert=" + files.certificate(subject),
        prefix + "key=" + files.key(subject));
  }

  static Path log(Member member, Path directory) {
    return directory.resolve(member.name() + ".log");
  }

  /// Returns the member's process, if it is the one that was started and still runs.
  static Optional<ProcessHandle> process(Member member) {
    return member.pid() == 0
        ? Optional.empty()
        : Processes.find(member.pid(), member.startedMillis());
  }

  static boolean isPaused(Member member) {
    Optional<ProcessHandle> process = process(member);
    try {
      return process.isPresent() && Processes.isPaused(process.get());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Freezes a member (SIGSTOP) or resumes it (SIGCONT).
  ///
  /// @throws CommandFailure if it does not run, or belongs to another user
  static void setPaused(Member member, boolean paused) throws IOException, InterruptedException {
    ProcessHandle process =
        process(member).orElseThrow(() -> new CommandFailure(member.name() + " does not run"));
    String signal = paused ? "STOP" : "CONT";
    if (!Processes.signal(process, signal)) {
      throw new CommandFailure(
          "cannot send SIG%s to %s (pid %d); run this as the user who started it"
              .formatted(signal, member.name(), process.pid()));
    }
  }

  /// Returns why a member is not ready; empty if it is.
  static Optional<String> unready(Member member) {
    try {
      return new HttpProbe(member.httpAddress(), HTTP_TIMEOUT).unready();
    } catch (IOException e) {
      return Optional.of("no answer yet");
    }
  }
}
