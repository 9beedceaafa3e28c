package io.halcyon.raftstorage.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.testing.Eventually;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.entry.EntryWriter;
import io.halcyon.raftstorage.log.RecordingListener;
import io.halcyon.raftstorage.log.ReplicatedLog;
import io.halcyon.raftstorage.ratis.rpc.ElectionRequests;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A group whose log begins after a checkpoint that only one replica has.
class InheritedStoreR3IT {
  private static final List<NodeId> VOTERS = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
  private static final byte[] NAME = {1};

  @Test
  void emptyReplicasElectOnlyTheOneThatHasTheData(@TempDir Path directory) throws IOException {
    try (RatisNodes nodes = new RatisNodes(directory)) {
      ShardId shard = nodes.newShard();
      var empty = new RecordingListener();
      empty.inheritsData = true;
      ReplicatedLog second = nodes.open(VOTERS.get(1), shard, VOTERS, empty);
      nodes.open(VOTERS.get(2), shard, VOTERS, empty);
      var division = Objects.requireNonNull(nodes.host(VOTERS.get(1)).division(shard));
      var preVote =
          ElectionRequests.preVote(
              division, GroupNames.peer(VOTERS.get(2)), TermIndex.valueOf(0, 0));
      assertThatThrownBy(() -> division.getRaftServer().getServerRpc().requestVote(preVote))
          .hasMessageContaining("first snapshot");

      EntryWriter entry = new EntryWriter().begin(7);
      entry.meta(NAME, NAME);
      byte[] bytes = entry.finish(0, 0);
      nodes.seed(VOTERS.getFirst(), shard, 100, new EntryReader(bytes, 0, bytes.length));
      nodes.open(VOTERS.getFirst(), shard, VOTERS, new RecordingListener());

      Eventually.holds("a commit after the checkpoint", () -> second.status().appliedIndex() > 100);
      assertThat(second.store().meta(NAME)).isEqualTo(NAME);
    }
  }
}
