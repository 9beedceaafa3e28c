package io.halcyon.raftstorage.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.NodeId;
import io.halcyon.raftstorage.log.TestEntries;
import io.halcyon.raftstorage.ratis.internal.RatisProbe;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A commit wakes a running replica's apply thread even if that thread was not waiting yet.
class CommitSignalIT {
  private static final NodeId NODE = new NodeId(1);

  @Test
  void aSignalToABusyApplyThreadEndsItsNextWait(@TempDir Path directory) throws Exception {
    try (var nodes = new RatisNodes(directory)) {
      var cluster = new RatisCluster(nodes);
      cluster.start(NODE, List.of(NODE));
      long term = cluster.listener(cluster.leader()).ledTerm;
      AwaitForSignal signal =
          RatisProbe.applySignal(
              Objects.requireNonNull(nodes.host(NODE).division(cluster.shard())));
      var busy = new CompletableFuture<Void>();
      var released = new CompletableFuture<Void>();
      cluster.listener(NODE).beforeEach =
          () -> {
            busy.complete(null);
            released.join();
          };
      try {
        var _ = cluster.log(NODE).propose(TestEntries.put(term, "k", "v"));
        cluster.await("a busy apply thread", busy::isDone);

        signal.signal();

        // This thread waits in place of the apply thread.
        assertThat(signal.await(1, TimeUnit.MILLISECONDS)).isTrue();
      } finally {
        released.complete(null);
      }
    }
  }
}
