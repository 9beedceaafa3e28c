package io.halcyon.raftstorage.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.halcyon.core.id.NodeId;
import io.halcyon.raftstorage.log.ReplicatedLog;
import io.halcyon.raftstorage.log.ReplicatedLog.Outcome;
import io.halcyon.raftstorage.log.TestEntries;
import io.halcyon.raftstorage.ratis.internal.RatisProbe;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/// A leader steps down, or fails to, beside its requests.
class SteppingDownIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final List<NodeId> TWO = List.of(new NodeId(1), new NodeId(2));

  @Test
  void theEntryCountsAsAppliedAndNothingIsReportedAsAnError(@TempDir Path directory) {
    var context = (LoggerContext) LoggerFactory.getILoggerFactory();
    var answer = new HeldAnswer();
    try (var nodes = new RatisNodes(directory)) {
      var cluster = new RatisCluster(nodes);
      TWO.forEach(node -> cluster.start(node, TWO));
      NodeId old = cluster.leader();
      NodeId heir = TWO.get(1 - TWO.indexOf(old));
      ReplicatedLog log = cluster.log(old);
      context.addTurboFilter(answer);
      try {
        var outcome = log.propose(TestEntries.put(cluster.listener(old).ledTerm, "k", "v"));
        assertThat(answer.reached).succeedsWithin(PATIENCE);

        assertThat(log.resign(heir)).succeedsWithin(PATIENCE);
        cluster.await("the heir leads", () -> cluster.listener(heir).ledTerm > 0);
        cluster.await("the old leader knows", () -> cluster.listener(old).ledTerm == 0);
        long held = log.store().applied().index();
        answer.released.complete(null);
        cluster.await("it applies the heir's entry", () -> log.store().applied().index() > held);

        assertThat(outcome).succeedsWithin(PATIENCE).isInstanceOf(Outcome.Applied.class);
        assertThat(answer.errors).isEmpty();
      } finally {
        answer.released.complete(null);
        context.getTurboFilterList().remove(answer);
      }
    }
  }

  @Test
  void aTransferThatFailsAtOnceDoesNotStopTheWrites(@TempDir Path directory) throws Exception {
    List<NodeId> three = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
    try (var nodes = new RatisNodes(directory)) {
      var cluster = new RatisCluster(nodes);
      three.forEach(node -> cluster.start(node, three));
      NodeId leader = cluster.leader();
      NodeId heir = three.get((three.indexOf(leader) + 1) % 3);
      var division = Objects.requireNonNull(nodes.host(leader).division(cluster.shard()));
      long last = division.getRaftLog().getNextIndex() - 1;
      cluster.await(
          "all have the log",
          () ->
              division.getCommitInfos().stream()
                      .filter(info -> info.getCommitIndex() == last)
                      .count()
                  == 3);
      cluster.stop(heir);

      try (var _ = RatisProbe.callPeersInline(division)) {
        assertThat(cluster.log(leader).transferLeadership(heir)).failsWithin(PATIENCE);
      }

      assertThat(
              cluster
                  .log(leader)
                  .propose(TestEntries.put(cluster.listener(leader).ledTerm, "k", "v")))
          .succeedsWithin(PATIENCE)
          .isInstanceOf(Outcome.Applied.class);
    }
  }

  /// Holds the apply thread at a line that Ratis logs when it has taken a request from those that
  /// are pending, and has yet to give back its share of the limit. Notes the errors of that thread.
  private static final class HeldAnswer extends TurboFilter {
    final CompletableFuture<@Nullable Void> reached = new CompletableFuture<>();
    final CompletableFuture<@Nullable Void> released = new CompletableFuture<>();
    final List<String> errors = new CopyOnWriteArrayList<>();

    @Override
    public FilterReply decide(
        @Nullable Marker marker,
        Logger logger,
        Level level,
        @Nullable String format,
        Object @Nullable [] arguments,
        @Nullable Throwable thrown) {
      // The first time only: the heir may come here, too, with the same entry.
      if (format != null && format.contains("PendingRequests.remove") && reached.complete(null)) {
        released.join();
      } else if (level.equals(Level.ERROR) && logger.getName().endsWith("StateMachineUpdater")) {
        errors.add(format + Arrays.toString(arguments));
      }
      return FilterReply.NEUTRAL;
    }
  }
}
