package io.halcyon.chaos.cluster;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.WaitContainerResultCallback;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.output.OutputFrame;
import org.testcontainers.containers.startupcheck.StartupCheckStrategy;
import org.testcontainers.containers.wait.strategy.AbstractWaitStrategy;
import org.testcontainers.utility.DockerImageName;

/// The container of one {@link ServerIncarnation} of a server. Its image must exist locally.
///
/// Starting it does not wait for readiness and tolerates an early exit: servers are killed during
/// startup, and the run itself checks their readiness.
final class ServerContainer extends GenericContainer<ServerContainer> {
  private final CompletableFuture<Void> printed = new CompletableFuture<>();

  ServerContainer(String image) {
    super(DockerImageName.parse(image));
    withImagePullPolicy(_ -> false);
    withStartupCheckStrategy(
        new StartupCheckStrategy() {
          @Override
          public StartupStatus checkStartupState(DockerClient engine, String id) {
            return StartupStatus.SUCCESSFUL;
          }
        });
    waitingFor(
        new AbstractWaitStrategy() {
          @Override
          protected void waitUntilReady() {}
        });
  }

  /// Starts the container, and appends its output to `log`.
  ServerIncarnation live(Path log) throws IOException {
    Files.write(log, new byte[0], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    withLogConsumer(frame -> print(frame, log)).start();
    String id = getContainerId();
    Optional<ProcessHandle> process =
        Optional.ofNullable(getContainerInfo().getState().getPidLong())
            .filter(pid -> pid > 0)
            .flatMap(ProcessHandle::of);
    WaitContainerResultCallback ended = getDockerClient().waitContainerCmd(id).start();
    return new ServerIncarnation(
        process, printed.thenApplyAsync(_ -> ended.awaitStatusCode(), Thread::startVirtualThread));
  }

  private void print(OutputFrame frame, Path log) {
    try {
      if (frame.getType() == OutputFrame.OutputType.END) {
        printed.complete(null);
      } else {
        Files.write(log, frame.getBytes(), StandardOpenOption.APPEND);
      }
    } catch (IOException e) {
      printed.completeExceptionally(e);
    }
  }
}
