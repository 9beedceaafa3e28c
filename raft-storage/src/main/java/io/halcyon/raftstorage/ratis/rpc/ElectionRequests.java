package io.halcyon.raftstorage.ratis.rpc;

import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.ProtoUtils;

/// Builds the requests with which a replica triggers an election without waiting for Ratis's timer.
public final class ElectionRequests {
  private ElectionRequests() {}

  /// Returns a TimeoutNow request (Ongaro, "Consensus: Bridging Theory and Practice", 2014, section
  /// 3.10). `successor` starts an election immediately if it follows `leader` and has the entry
  /// `last`.
  public static StartLeaderElectionRequestProto timeoutNow(
      RaftServer.Division replica, RaftPeerId leader, RaftPeerId successor, TermIndex last) {
    return StartLeaderElectionRequestProto.newBuilder()
        .setServerRequest(header(replica, leader, successor))
        .setLeaderLastEntry(last.toProto())
        .build();
  }

  /// Returns a replica's request for a pre-vote, with its last entry.
  public static RequestVoteRequestProto preVote(
      RaftServer.Division replica, RaftPeerId voter, TermIndex last) {
    return RequestVoteRequestProto.newBuilder()
        .setServerRequest(header(replica, replica.getId(), voter))
        .setCandidateTerm(last.getTerm())
        .setCandidateLastEntry(last.toProto())
        .setPreVote(true)
        .build();
  }

  /// Returns the header of a request within a replica's group.
  public static RaftRpcRequestProto header(
      RaftServer.Division replica, RaftPeerId from, RaftPeerId to) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(from.toByteString())
        .setReplyId(to.toByteString())
        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(replica.getMemberId().getGroupId()))
        .build();
  }
}
