package io.halcyon.cli.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// Controls the processes of a cluster, for fault injection. Several threads may each control a
/// different member.
///
/// Methods throw an exception with an explanation if a member does not exist or does not comply.
public interface Members {
  /// Returns the names of the nodes.
  List<String> nodes();

  /// Returns the names of the routers.
  List<String> routers();

  /// Kills a member, as `kill -9` does.
  void kill(String name);

  /// Stops a member as `halcyon cluster stop` does.
  void stop(String name) throws InterruptedException;

  /// Starts a member that does not run, and waits until it is ready.
  void start(String name, Duration timeout) throws IOException, InterruptedException;

  /// Freezes a member.
  void pause(String name) throws IOException, InterruptedException;

  /// Resumes a frozen member, without waiting.
  void resume(String name) throws IOException, InterruptedException;

  void awaitReady(String name, Duration timeout) throws InterruptedException;
}
