package io.halcyon.raftstorage.ratis.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.junit.jupiter.api.Test;

class KnownCommitTest {
  private final KnownCommit known = new KnownCommit();

  private static TermIndexProto entry(long term, long index) {
    return TermIndexProto.newBuilder().setTerm(term).setIndex(index).build();
  }

  private void heartbeat(TermIndexProto previous, long committed) {
    known.note(
        AppendEntriesRequestProto.newBuilder()
            .setPreviousLog(previous)
            .setLeaderCommit(Math.min(committed, previous.getIndex()))
            .addCommitInfos(CommitInfoProto.newBuilder().setCommitIndex(committed))
            .build());
  }

  @Test
  void aLogThatIsShorterOrOlderThanACommittedEntryIsExcluded() {
    assertThat(known.excludes(TermIndexProto.getDefaultInstance())).isFalse();

    heartbeat(entry(3, 8), 10);
    heartbeat(entry(1, 2), 2);

    assertThat(known.excludes(entry(3, 9))).isTrue();
    assertThat(known.excludes(entry(2, 20))).isTrue();
    assertThat(known.excludes(entry(3, 10))).isFalse();
  }

  @Test
  void anUncommittedEntryExcludesNoLog() {
    heartbeat(entry(4, 11), 10);

    assertThat(known.excludes(entry(3, 10))).isFalse();
  }
}
