package io.halcyon.cli.cluster;

import io.halcyon.certificates.LocalCertificates;
import io.halcyon.certificates.Subject;
import io.halcyon.cli.input.TextInput;
import io.halcyon.cli.server.JvmDefaults;
import io.halcyon.cli.server.ServerConfig;
import io.halcyon.core.config.ConfigLoader;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.runtime.Machine;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/// Starts, monitors and stops the processes of members. A process is only touched if its PID and
/// start time match those recorded when it was started.
final class MemberProcess {
  private static final Path SETSID = Path.of("/usr/bin/setsid");
  private static final String CONSOLE_PORT = "router.console.https-port";
  private static final int HTTP_MILLIS_MAX = 1_000;
  private static final int REASON_BYTES_MAX = 500;

  /// All members share this machine's cores with the user, and each compiles the same code. With
  /// the JVM's default inlining, compilation takes much of the CPU for minutes. Less inlining
  /// speeds up the first minutes (docs/reference/benchmarks.md), but does not suit long-running
  /// servers.
  private static final List<String> LESS_INLINING =
      List.of("-XX:MaxInlineLevel=9", "-XX:InlineSmallCode=1200", "-XX:FreqInlineSize=150");

  private static final String[] JVM_FLAGS = {
    "--enable-native-access=ALL-UNNAMED",
    "--sun-misc-unsafe-memory-access=allow",
    "-Xshare:auto",
    "-Xlog:cds=off",
    "-Xlog:cds+dynamic=off",
    // Else loading classes costs several full collections.
    "-XX:MetaspaceSize=256m",
    // A server whose thread died of an OutOfMemoryError would keep running without serving.
    "-XX:+ExitOnOutOfMemoryError"
  };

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
    Process process =
        halcyon(arguments, cluster)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log(member, directory).toFile()))
            .start();
    return member.running(process.pid(), startMillis(process.toHandle()));
  }

  /// Returns why a member would refuse its settings; empty if it accepts them. A JVM like the
  /// member's decides, because some defaults follow its heap.
  static Optional<String> settingsProblem(Member member, ClusterManifest cluster, Path directory)
      throws IOException, InterruptedException {
    List<String> arguments = new ArrayList<>(arguments(member, cluster, directory));
    arguments.addFirst("config");
    Process process =
        halcyon(arguments, cluster).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
    try (InputStream errors = process.getErrorStream()) {
      String message = new String(errors.readAllBytes(), StandardCharsets.UTF_8).strip();
      return process.waitFor() == 0
          ? Optional.empty()
          : Optional.of(message.replaceFirst("^error: ", ""));
    }
  }

  private static ProcessBuilder halcyon(List<String> arguments, ClusterManifest cluster) {
    List<String> command = new ArrayList<>();
    if (Files.isExecutable(SETSID)) {
      // In its own session, the process survives the closing of the terminal.
      command.add(SETSID.toString());
    }
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of(JVM_FLAGS));
    command.addAll(LESS_INLINING);
    command.addAll(
        new JvmDefaults(Machine.current(), System.getenv())
            .ofLocalMember(cluster.members().size()));

    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(INHERITED.asMatchPredicate())
        .forEach(command::add);
    String more = System.getenv("HALCYON_JAVA_OPTS");
    if (more != null && !more.isBlank()) {
      command.addAll(List.of(more.strip().split("\\s+")));
    }
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), "io.halcyon.cli.Main"));
    command.addAll(arguments);
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
    // The configuration for commands must not reach the servers.
    builder.environment().remove("HALCYON_CONFIG");
    // What the compilers have freed stays resident in each of glibc's arenas, eight for each core.
    builder.environment().putIfAbsent("MALLOC_ARENA_MAX", "2");
    return builder;
  }

  private static List<String> arguments(Member member, ClusterManifest cluster, Path directory) {
    List<String> arguments =
        new ArrayList<>(
            member.isNode() ? nodeFlags(member, cluster, directory) : routerFlags(member, cluster));
    if (cluster.tls()) {
      arguments.addAll(tlsFlags(member, ClusterManifest.certificates(directory).toAbsolutePath()));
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
    int replication = cluster.firstNodes() >= 3 ? 3 : 1;
    return List.of(
        "node",
        "--node.data=" + directory.resolve(node.name()),
        "--node.rpc-listen=" + node.address(),
        "--node.peer-listen=" + ClusterManifest.HOST + ":" + node.peerPort(),
        "--node.http-listen=" + ClusterManifest.HOST + ":" + node.httpPort(),
        "--node.membership.join=" + String.join(",", cluster.contacts()),
        "--node.membership.bootstrap-nodes=" + (first ? cluster.firstNodes() : 0),
        "--node.membership.shards=" + cluster.shards(),
        "--node.membership.replication=" + replication);
  }

  private static List<String> routerFlags(Member router, ClusterManifest cluster) {
    return List.of(
        "router",
        "--router.contacts=" + String.join(",", cluster.contacts()),
        "--router.listen.host=" + ClusterManifest.HOST,
        "--router.listen.grpc-port=" + router.port(),
        "--router.listen.http-port=" + router.httpPort(),
        "--router.listen.postgres-port=" + router.peerPort());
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

  private static long startMillis(ProcessHandle process) {
    return process.info().startInstant().map(Instant::toEpochMilli).orElse(0L);
  }

  /// Returns the member's process, if it is the one that was started and still runs.
  static Optional<ProcessHandle> process(Member member) {
    return member.pid() == 0
        ? Optional.empty()
        : ProcessHandle.of(member.pid())
            .filter(ProcessHandle::isAlive)
            .filter(process -> startMillis(process) == member.startedMillis());
  }

  /// Terminates a process (SIGTERM), and kills it (SIGKILL) if that takes longer than `timeout`.
  ///
  /// @return whether it exited without being killed
  static boolean stop(ProcessHandle process, Duration timeout) throws InterruptedException {
    process.destroy();
    try {
      process.onExit().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException e) {
      kill(process);
      return false;
    } catch (ExecutionException e) {
      throw new IllegalStateException("cannot wait for process " + process.pid(), e);
    }
  }

  /// Kills a process (SIGKILL) and waits until it has exited.
  static void kill(ProcessHandle process) {
    process.destroyForcibly();
    process.onExit().join();
  }

  /// Sends a signal that the JDK cannot send.
  ///
  /// @param name for instance STOP or CONT
  /// @throws IOException if it cannot be sent
  static void signal(ProcessHandle process, String name) throws IOException, InterruptedException {
    Process shell =
        new ProcessBuilder("/bin/sh", "-c", "kill -" + name + " " + process.pid()).start();
    if (shell.waitFor() != 0) {
      throw new IOException("cannot send SIG" + name + " to process " + process.pid());
    }
  }

  /// Returns why a member is not ready; empty if it is.
  static Optional<String> unready(Member member) {
    try {
      var connection =
          (HttpURLConnection)
              URI.create("http://" + ClusterManifest.HOST + ":" + member.httpPort() + "/readyz")
                  .toURL()
                  .openConnection();
      connection.setConnectTimeout(HTTP_MILLIS_MAX);
      connection.setReadTimeout(HTTP_MILLIS_MAX);
      if (connection.getResponseCode() == HttpURLConnection.HTTP_OK) {
        return Optional.empty();
      }
      try (var body = connection.getErrorStream()) {
        return Optional.of(
            body == null
                ? "not ready"
                : new String(body.readNBytes(REASON_BYTES_MAX), StandardCharsets.UTF_8).strip());
      }
    } catch (IOException e) {
      return Optional.of("no answer yet");
    }
  }

  /// Returns the resident memory of a process in bytes, if the operating system reports it.
  static Optional<Long> memory(ProcessHandle process) {
    Path status = Path.of("/proc", Long.toString(process.pid()), "status");
    try {
      return Files.readAllLines(status).stream()
          .filter(line -> line.startsWith("VmRSS:"))
          .map(line -> Long.parseLong(line.replaceAll("\\D", "")) * 1024)
          .findFirst();
    } catch (IOException notLinux) {
      return Optional.empty();
    }
  }

  static long nowNanos() {
    return SystemClock.INSTANCE.monotonicNanos();
  }
}
