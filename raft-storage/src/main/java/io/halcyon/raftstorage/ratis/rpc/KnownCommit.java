package io.halcyon.raftstorage.ratis.rpc;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;

/// What a follower has heard to be committed, whether or not it has those entries.
///
/// Raft's election restriction (Ongaro and Ousterhout 2014, section 5.4.1) compares a candidate's
/// log with the voter's. That fails if the voter has restarted on an older copy of its disk, so
/// candidates are compared with this too. Every rightful leader has all committed entries, and is
/// never refused.
///
/// One thread at a time calls {@link #note}; any thread may call {@link #excludes}.
final class KnownCommit {
  private volatile long index;

  /// The term of a committed entry.
  private volatile long term;

  /// Returns the leader's commit index. Ratis caps `leaderCommit` at the request's last entry, so
  /// this uses the commit infos.
  static long indexOf(AppendEntriesRequestProto request) {
    long committed = 0;
    for (int i = 0; i < request.getCommitInfosCount(); i++) {
      committed = Math.max(committed, request.getCommitInfos(i).getCommitIndex());
    }
    return committed;
  }

  void note(AppendEntriesRequestProto request) {
    if (request.getLeaderCommit() >= request.getPreviousLog().getIndex()
        && request.getPreviousLog().getTerm() > term) {
      term = request.getPreviousLog().getTerm();
    }
    long committed = indexOf(request);
    if (committed > index) {
      index = committed;
    }
  }

  /// Returns whether a log that ends with this entry lacks a committed one.
  boolean excludes(TermIndexProto last) {
    return last.getIndex() < index || last.getTerm() < term;
  }
}
