package io.halcyon.cli.cluster;

import io.halcyon.certificates.LocalCertificates;
import io.halcyon.chaos.cluster.LinkFaults;
import io.halcyon.chaos.launcher.Processes;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.file.PrivateFiles;
import io.halcyon.core.file.StrictFiles;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.router.sql.DefaultIsolation;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/// Implements the cluster commands. A file lock allows one command at a time per directory. Several
/// threads may each manage a different member.
final class ClusterControl implements AutoCloseable {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(25);
  private static final long POLL_MILLIS = 100;
  private static final int LOG_LINES = 5;

  /// Exists from the creation of a cluster until it has been ready once.
  private static final String NEVER_READY_FILE = "never-ready";

  private final Path directory;
  private final Terminal terminal;
  private final FileChannel lockFile;
  private volatile ClusterManifest cluster;

  private ClusterControl(
      Path directory, Terminal terminal, FileChannel lock, ClusterManifest cluster) {
    this.directory = directory;
    this.terminal = terminal;
    this.lockFile = lock;
    this.cluster = cluster;
  }

  /// Locks a directory and loads its cluster, or uses `founded` if it has none.
  ///
  /// @throws CommandFailure if another command holds the lock
  static ClusterControl open(Path place, Terminal terminal, ClusterManifest founded)
      throws IOException {
    Path directory = Files.createDirectories(place).toAbsolutePath().normalize();
    if (!PrivateFiles.closeToOthers(directory)) {
      terminal.report("warning: other users can read the logs in " + directory);
    }
    FileChannel lockFile =
        FileChannel.open(
            directory.resolve("command.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    FileLock lock = lockFile.tryLock();
    if (lock == null) {
      lockFile.close();
      throw new CommandFailure("another `halcyon cluster` command is running in " + directory);
    }
    ClusterManifest cluster = ClusterManifest.load(directory).orElse(founded);
    return new ClusterControl(directory, terminal, lockFile, cluster);
  }

  /// Locks a directory and loads its existing cluster.
  ///
  /// @throws CommandFailure if the directory has no cluster
  static ClusterControl existing(Path place, Terminal terminal) throws IOException {
    if (!StrictFiles.isDirectory(place) || ClusterManifest.load(place).isEmpty()) {
      throw new CommandFailure(
          "no cluster in "
              + place
              + "; start one with `halcyon cluster start --data "
              + place
              + "`");
    }
    return open(place, terminal, new ClusterManifest(1, 1, "", false, List.of(), null));
  }

  ClusterManifest cluster() {
    return cluster;
  }

  ClusterLinks links() {
    return new ClusterLinks(directory, cluster);
  }

  /// Changes the network faults, and prints those that are then in force.
  void disturb(UnaryOperator<LinkFaults> change, Duration timeout) throws IOException {
    if (running(cluster.members()).isEmpty()) {
      throw new CommandFailure("the cluster in " + directory + " does not run");
    }
    setFaults(change.apply(links().faults()), timeout);
  }

  /// Ends the network faults.
  void heal(Duration timeout) throws IOException {
    setFaults(LinkFaults.NONE, timeout);
  }

  private void setFaults(LinkFaults faults, Duration timeout) throws IOException {
    ClusterLinks links = links();
    links.set(faults, timeout);
    for (Member member : cluster.members()) {
      String description = links.describe(faults, member);
      if (!description.isEmpty()) {
        say("  %-3s %s".formatted(member.name(), description));
      }
    }
    if (faults.equals(LinkFaults.NONE)) {
      say("  no network faults");
    }
  }

  /// Freezes or resumes members.
  void setPaused(List<Member> members, boolean paused) throws IOException, InterruptedException {
    for (Member member : members) {
      MemberProcess.setPaused(member, paused);
      say("  %-3s %s".formatted(member.name(), paused ? "paused" : "resumed"));
    }
  }

  /// Adds or replaces a member, and saves the manifest.
  synchronized void add(Member member) throws IOException {
    cluster = cluster.with(member);
    cluster.save(directory);
  }

  /// Sets the default isolation of the routers that start from now on, and saves the manifest.
  ///
  /// @return the running routers that may have another level
  synchronized List<String> defaultIsolation(DefaultIsolation level) throws IOException {
    if (level == cluster.defaultIsolation()) {
      return List.of();
    }
    cluster = cluster.with(level);
    cluster.save(directory);
    return names(running(cluster.routers()));
  }

  /// Validates the settings of a new cluster and saves its manifest.
  ///
  /// @throws CommandFailure if a member would reject its settings
  synchronized void found(ClusterManifest founded) throws IOException, InterruptedException {
    cluster = founded;
    checkSettings(founded.members());
    if (founded.tls()) {
      LocalCertificates.in(ClusterManifest.certificates(directory));
    }
    Files.writeString(directory.resolve(NEVER_READY_FILE), "");
    founded.save(directory);
  }

  /// Validates the settings file, if there is one, for the roles of the given members.
  ///
  /// @throws CommandFailure if a member would reject the file
  void checkSettings(List<Member> members) throws IOException, InterruptedException {
    Set<Boolean> checkedRoles = new HashSet<>();
    for (Member member : members) {
      if (!cluster.config().isEmpty() && checkedRoles.add(member.isNode())) {
        Optional<String> problem = MemberProcess.settingsProblem(member, cluster, directory);
        if (problem.isPresent()) {
          throw new CommandFailure(member.name() + " cannot start: " + problem.get());
        }
      }
    }
  }

  /// Starts all stopped members. On failure they are stopped again, unless the cluster has been
  /// ready before and still has a majority of its nodes. Such a cluster may be able to serve
  /// without the failed member.
  void startAll(Duration timeout) throws IOException, InterruptedException {
    Path neverReady = directory.resolve(NEVER_READY_FILE);
    boolean firstStart = StrictFiles.exists(neverReady);
    List<String> runningBefore = names(running(cluster.members()));
    if (runningBefore.isEmpty()) {
      // Faults outlast the restart of a member, but not that of the cluster.
      links().set(LinkFaults.NONE, timeout);
    }
    long deadline = SystemClock.INSTANCE.monotonicNanos() + timeout.toNanos();
    try {
      start(cluster.members(), timeout);
    } catch (CommandFailure | IOException failure) {
      if (firstStart || !keepsMajority(deadline)) {
        stop(
            cluster.members().stream()
                .filter(member -> !runningBefore.contains(member.name()))
                .toList());
      }
      List<String> left = names(running(cluster.members()));
      if (!left.isEmpty()) {
        say(
            "Still running: %s. To stop them: halcyon cluster stop --data %s"
                .formatted(String.join(", ", left), directory));
      }
      throw failure;
    }
    Files.deleteIfExists(neverReady);
  }

  /// Returns whether a majority of the nodes becomes ready, or still runs at the deadline.
  private boolean keepsMajority(long deadlineNanos) throws InterruptedException {
    int majority = cluster.nodes().size() / 2 + 1;
    while (true) {
      List<Member> nodes = running(cluster.nodes());
      if (nodes.size() < majority) {
        return false;
      }
      long ready = nodes.stream().filter(node -> MemberProcess.unready(node).isEmpty()).count();
      if (ready >= majority || SystemClock.INSTANCE.monotonicNanos() - deadlineNanos > 0) {
        return true;
      }
      new CountDownLatch(1).await(POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private static List<Member> running(List<Member> members) {
    return members.stream().filter(member -> MemberProcess.process(member).isPresent()).toList();
  }

  private static List<String> names(List<Member> members) {
    return members.stream().map(Member::name).toList();
  }

  /// Starts the given members that are not running, and waits until they are ready.
  void start(List<Member> members, Duration timeout) throws IOException, InterruptedException {
    List<Member> started = new ArrayList<>();
    for (Member member : members) {
      if (MemberProcess.process(member).isEmpty()) {
        Member running = MemberProcess.start(member, cluster, directory);
        add(running);
        started.add(running);
      }
    }
    awaitReady(started, timeout);
  }

  /// Waits until members are ready.
  ///
  /// @throws CommandFailure if a member exits or the wait times out
  void awaitReady(List<Member> members, Duration timeout) throws IOException, InterruptedException {
    long begin = SystemClock.INSTANCE.monotonicNanos();
    List<Member> waiting = new ArrayList<>(members);
    while (!waiting.isEmpty()) {
      for (Member member : List.copyOf(waiting)) {
        Optional<String> reason = MemberProcess.unready(member);
        long took = SystemClock.INSTANCE.monotonicNanos() - begin;
        if (reason.isEmpty()) {
          waiting.remove(member);
          say(
              "  %-3s %-16s pid %-7d ready after %.1f s"
                  .formatted(member.name(), member.address(), member.pid(), took / 1e9));
        } else if (MemberProcess.process(member).isEmpty()) {
          throw new CommandFailure(member.name() + " has ended" + logTail(member));
        } else if (took > timeout.toNanos()) {
          throw new CommandFailure(
              member.name()
                  + " is not ready after "
                  + timeout.toSeconds()
                  + " s: "
                  + reason.get()
                  + faultsHint()
                  + logTail(member));
        }
      }
      new CountDownLatch(1).await(waiting.isEmpty() ? 0 : POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private String faultsHint() throws IOException {
    return links().faults().equals(LinkFaults.NONE)
            && cluster.members().stream().noneMatch(MemberProcess::isPaused)
        ? ""
        : " (the cluster has faults; `halcyon cluster heal` ends them)";
  }

  private String logTail(Member member) {
    Path log = MemberProcess.log(member, directory);
    try {
      List<String> lines = Files.readAllLines(log);
      return "; the end of "
          + log
          + ":\n    "
          + String.join(
              "\n    ", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
    } catch (IOException unreadable) {
      return "; see " + log;
    }
  }

  /// Stops members in parallel.
  void stop(List<Member> members) throws IOException, InterruptedException {
    // A paused process would not handle SIGTERM.
    setPaused(members.stream().filter(MemberProcess::isPaused).toList(), false);
    List<Thread> stopping = new ArrayList<>();
    for (Member member : members) {
      MemberProcess.process(member)
          .ifPresent(
              process -> stopping.add(Thread.ofVirtual().start(() -> stop(member, process))));
    }
    for (Thread thread : stopping) {
      thread.join();
    }
  }

  private void stop(Member member, ProcessHandle process) {
    boolean byItself = Processes.stop(process, STOP_TIMEOUT);
    say(
        "  %-3s %s"
            .formatted(
                member.name(),
                byItself
                    ? "stopped"
                    : "did not stop within " + STOP_TIMEOUT.toSeconds() + " s, killed"));
  }

  /// Returns the members with the given names; see {@link #member}.
  List<Member> members(List<String> names) {
    return names.stream().distinct().map(this::member).toList();
  }

  /// Returns the member with the given name.
  ///
  /// @throws CommandFailure if there is none; the message lists the members
  Member member(String name) {
    return cluster
        .find(name)
        .orElseThrow(() ->
            new CommandFailure(
                "no member "
                    + name
                    + "; there are "
                    + String.join(", ", names(cluster.members()))));
  }

  private synchronized void say(String line) {
    terminal.out().println(line);
    terminal.flush();
  }

  @Override
  public void close() throws IOException {
    lockFile.close();
  }
}
