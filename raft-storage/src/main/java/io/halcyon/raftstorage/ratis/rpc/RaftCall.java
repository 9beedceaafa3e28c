package io.halcyon.raftstorage.ratis.rpc;

/// The kinds of Raft messages. The number is the service number in the peer transport, and must not
/// change.
enum RaftCall {
  APPEND(1),
  VOTE(2),
  START_ELECTION(3),
  SNAPSHOT(5),
  STAGE(6);

  final int service;

  RaftCall(int service) {
    this.service = service;
  }
}
