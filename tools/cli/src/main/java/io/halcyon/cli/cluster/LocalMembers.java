package io.halcyon.cli.cluster;

import io.halcyon.chaos.launcher.Processes;
import io.halcyon.cli.output.Terminal;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The processes of a local cluster. While it is open no other `halcyon cluster` command changes
/// them.
public final class LocalMembers implements Members, AutoCloseable {
  private final ClusterControl control;

  private LocalMembers(ClusterControl control) {
    this.control = control;
  }

  /// Locks a directory and loads its existing cluster.
  public static LocalMembers open(Path directory) throws IOException {
    Terminal silent =
        Terminal.of(
            InputStream.nullInputStream(),
            OutputStream.nullOutputStream(),
            OutputStream.nullOutputStream(),
            false);
    return new LocalMembers(ClusterControl.existing(directory, silent));
  }

  @Override
  public List<String> nodes() {
    return control.cluster().nodes().stream().map(Member::name).toList();
  }

  @Override
  public List<String> routers() {
    return control.cluster().routers().stream().map(Member::name).toList();
  }

  /// Returns `host:port` of each router.
  public List<String> routerAddresses() {
    return control.cluster().routers().stream().map(Member::address).toList();
  }

  @Override
  public void kill(String name) {
    Processes.kill(process(name));
  }

  @Override
  public void stop(String name) throws InterruptedException {
    try {
      control.stop(List.of(control.member(name)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void start(String name, Duration timeout) throws IOException, InterruptedException {
    control.start(List.of(control.member(name)), timeout);
  }

  @Override
  public void pause(String name) throws IOException, InterruptedException {
    MemberProcess.setPaused(control.member(name), true);
  }

  @Override
  public void resume(String name) throws IOException, InterruptedException {
    MemberProcess.setPaused(control.member(name), false);
  }

  @Override
  public void awaitReady(String name, Duration timeout) throws InterruptedException {
    try {
      control.awaitReady(List.of(control.member(name)), timeout);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ProcessHandle process(String name) {
    Member member = control.member(name);
    return MemberProcess.process(member)
        .orElseThrow(() -> new CommandFailure(member.name() + " does not run"));
  }

  @Override
  public void close() throws IOException {
    control.close();
  }
}
