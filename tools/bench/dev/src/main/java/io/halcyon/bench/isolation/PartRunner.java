package io.halcyon.bench.isolation;

import io.halcyon.bench.cluster.Cluster;
import io.halcyon.bench.cluster.Waits;
import io.halcyon.chaos.cluster.LocalCluster;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Runs parts one after the other, each within a time limit. A part that fails is reported, and its
/// cluster is discarded, so that the next part starts on a healthy one. Driven by one thread.
final class PartRunner implements AutoCloseable {
  interface Step {
    void run() throws Exception;
  }

  interface ClusterStep {
    void run(Cluster cluster) throws Exception;
  }

  private record Running(Cluster.Profile profile, Cluster cluster) {}

  private final Report report;
  private final PrintWriter progress;
  private final Path script;
  private final Path directory;
  private final Duration limit;
  private final long startNanos = System.nanoTime();
  private volatile @Nullable Running running;
  private int clusters;

  PartRunner(Report report, PrintWriter progress, Path script, Path directory, Duration limit) {
    this.report = report;
    this.progress = progress;
    this.script = script;
    this.directory = directory;
    this.limit = limit;
  }

  /// Runs a step while no cluster is running.
  void alone(String name, Step step) throws InterruptedException {
    close();
    attempt(name, step);
  }

  /// Runs a step on the current cluster if that has the profile, and otherwise on a new one.
  ///
  /// @return whether the step succeeded
  boolean on(Cluster.Profile profile, String name, ClusterStep step) throws InterruptedException {
    return attempt(
        name,
        () -> {
          Cluster cluster = cluster(profile);
          step.run(cluster);
          if (!cluster.driver().unexpectedExits().isEmpty()) {
            throw new IllegalStateException("a server exited");
          }
        });
  }

  private Cluster cluster(Cluster.Profile profile) throws InterruptedException {
    Running current = running;
    if (current != null && current.profile().equals(profile)) {
      return current.cluster();
    }
    close();
    clusters++;
    Cluster cluster = new Cluster(profile, script, directory.resolve("cluster-" + clusters));
    running = new Running(profile, cluster);
    cluster.start();
    return cluster;
  }

  private boolean attempt(String name, Step step) throws InterruptedException {
    progress.printf("[%.0f s] %s%n", Waits.secondsSince(startNanos), name);
    progress.flush();
    FutureTask<Boolean> task =
        new FutureTask<>(() -> {
          step.run();
          return true;
        });
    Thread thread = Thread.ofPlatform().daemon().name("isolation-part").start(task);
    try {
      return task.get(limit.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      report.failure(name, e.getCause() + evidence());
    } catch (TimeoutException e) {
      report.failure(name, "not finished after " + limit.toSeconds() + " s" + evidence());
      thread.interrupt();
    }
    // Killing the servers also ends a statement that the part is blocked in.
    close();
    thread.join(Waits.TIMEOUT);
    return false;
  }

  private String evidence() {
    Running current = running;
    if (current == null) {
      return "";
    }
    LocalCluster driver = current.cluster().driver();
    return driver.unexpectedExits().stream().map(exit -> "; " + exit).collect(Collectors.joining())
        + "; logs in "
        + driver.directory();
  }

  /// Stops the current cluster.
  @Override
  public void close() {
    Running current = running;
    running = null;
    if (current != null) {
      current.cluster().close();
    }
  }
}
