package io.halcyon.raftstorage.ratis.internal;

import static io.halcyon.raftstorage.ratis.internal.RatisPackages.LOG;
import static io.halcyon.raftstorage.ratis.internal.RatisPackages.METRICS;
import static io.halcyon.raftstorage.ratis.internal.RatisPackages.SERVER;
import static io.halcyon.raftstorage.ratis.internal.RatisPackages.STORAGE;
import static io.halcyon.raftstorage.ratis.internal.RatisPackages.UTIL;

import java.lang.reflect.Field;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Every private field of Ratis that Halcyon reads or writes. {@link RatisInternals#verify} checks
/// them all.
enum PrivateField {
  DIVISION_STATE(SERVER + "RaftServerImpl", "state", SERVER + "ServerState"),
  DIVISION_ROLE(SERVER + "RaftServerImpl", "role", SERVER + "RoleInfo"),
  DIVISION_PROPERTIES(
      SERVER + "RaftServerImpl",
      "divisionProperties",
      "org.apache.ratis.server.DivisionProperties"),
  DIVISION_STARTED(
      SERVER + "RaftServerImpl", "startComplete", "java.util.concurrent.atomic.AtomicBoolean"),
  DIVISION_ELECTION_METRICS(
      SERVER + "RaftServerImpl", "leaderElectionMetrics", METRICS + "LeaderElectionMetrics"),
  DIVISION_TRANSFER(SERVER + "RaftServerImpl", "transferLeadership", SERVER + "TransferLeadership"),
  METRICS_ELECTION_TIMER(
      METRICS + "LeaderElectionMetrics", "electionTime", "org.apache.ratis.metrics.Timekeeper"),
  ROLE_ELECTION(
      SERVER + "RoleInfo",
      "leaderElection",
      "java.util.concurrent.atomic.AtomicReference<" + SERVER + "LeaderElection>"),
  ELECTION_SERVER(SERVER + "LeaderElection", "server", SERVER + "LeaderElection$ServerInterface"),
  ELECTION_THREAD(SERVER + "LeaderElection", "daemon", UTIL + "Daemon"),
  ELECTION_STOPPED(
      SERVER + "LeaderElection",
      "stopped",
      "java.util.concurrent.CompletableFuture<java.lang.Void>"),
  TRANSFER_PENDING(
      SERVER + "TransferLeadership",
      "pending",
      "java.util.concurrent.atomic.AtomicReference<"
          + SERVER
          + "TransferLeadership$PendingRequest>"),
  TRANSFER_REPLY(
      SERVER + "TransferLeadership$PendingRequest",
      "replyFuture",
      "java.util.concurrent.CompletableFuture<org.apache.ratis.protocol.RaftClientReply>"),
  STATE_LOG(
      SERVER + "ServerState",
      "log",
      UTIL + "MemoizedSupplier<org.apache.ratis.server.raftlog.RaftLog>"),
  UPDATER_STOP_INDEX(
      SERVER + "StateMachineUpdater",
      "stopIndex",
      "java.util.concurrent.atomic.AtomicReference<java.lang.Long>"),
  UPDATER_SIGNAL(SERVER + "StateMachineUpdater", "awaitForSignal", UTIL + "AwaitForSignal"),
  FOLLOWER_MATCH_INDEX(
      SERVER + "FollowerInfoImpl", "matchIndex", "org.apache.ratis.server.raftlog.RaftLogIndex"),
  LEADER_REQUESTS(SERVER + "LeaderStateImpl", "pendingRequests", SERVER + "PendingRequests"),
  REQUESTS_MAP(
      SERVER + "PendingRequests", "pendingRequests", SERVER + "PendingRequests$RequestMap"),
  REQUEST_MAP_LIMITS(
      SERVER + "PendingRequests$RequestMap", "resource", SERVER + "PendingRequests$RequestLimits"),
  LIMITS_SEMAPHORES(
      UTIL + "ResourceSemaphore$Group",
      "resources",
      "java.util.List<" + UTIL + "ResourceSemaphore>"),
  LOG_CACHE(LOG + "SegmentedRaftLog", "cache", LOG + "SegmentedRaftLogCache"),
  LOG_EVICTION(LOG + "SegmentedRaftLog", "cacheEviction", UTIL + "AwaitToRun"),
  LOG_WORKER(LOG + "SegmentedRaftLog", "fileLogWorker", LOG + "SegmentedRaftLogWorker"),
  LOG_SEGMENT_BYTES_MAX(LOG + "SegmentedRaftLog", "segmentMaxSize", "long"),
  CACHE_OPEN_SEGMENT(LOG + "SegmentedRaftLogCache", "openSegment", LOG + "LogSegment"),
  CACHE_CLOSED_SEGMENTS(
      LOG + "SegmentedRaftLogCache",
      "closedSegments",
      LOG + "SegmentedRaftLogCache$LogSegmentList"),
  LIST_SEGMENTS(
      LOG + "SegmentedRaftLogCache$LogSegmentList",
      "segments",
      "java.util.List<" + LOG + "LogSegment>"),
  SEGMENT_CACHED_BYTES(
      LOG + "LogSegment", "totalCacheSize", "java.util.concurrent.atomic.AtomicLong"),
  SEGMENT_BYTES(LOG + "LogSegment", "totalFileSize", "long"),
  WORKER_STREAM(LOG + "SegmentedRaftLogWorker", "out", LOG + "SegmentedRaftLogOutputStream"),
  WORKER_FLUSH_CALLBACK(
      LOG + "SegmentedRaftLogWorker", "submitUpdateCommitEvent", "java.lang.Runnable"),
  WORKER_BUFFER(LOG + "SegmentedRaftLogWorker", "writeBuffer", "java.nio.ByteBuffer"),
  WORKER_QUEUE(
      LOG + "SegmentedRaftLogWorker",
      "queue",
      UTIL + "DataBlockingQueue<" + LOG + "SegmentedRaftLog$Task>"),
  QUEUE_LOCK(UTIL + "DataBlockingQueue", "lock", "java.util.concurrent.locks.Lock"),
  QUEUE_ELEMENTS(UTIL + "DataQueue", "q", "java.util.Queue<E>"),
  QUEUE_ELEMENT_SIZE(UTIL + "DataQueue", "getNumBytes", "java.util.function.ToLongFunction<E>"),
  STREAM_CHANNEL(LOG + "SegmentedRaftLogOutputStream", "out", LOG + "BufferedWriteChannel"),
  CHANNEL_FILE(LOG + "BufferedWriteChannel", "fileChannel", "java.nio.channels.FileChannel"),
  CHANNEL_BUFFER(LOG + "BufferedWriteChannel", "writeBuffer", "java.nio.ByteBuffer"),
  STORAGE_META_FILE(STORAGE + "RaftStorageImpl", "metaFile", STORAGE + "RaftStorageImpl$MetaFile"),
  META_FILE_REFERENCE(
      STORAGE + "RaftStorageImpl$MetaFile",
      "ref",
      "java.util.concurrent.atomic.AtomicReference<" + STORAGE + "RaftStorageMetadataFileImpl>");

  @SuppressWarnings("ImmutableEnumChecker") // a record of strings
  private final Declaration declaration;

  @SuppressWarnings("ImmutableEnumChecker") // not changed after it is made accessible
  private final @Nullable Field field;

  PrivateField(String owner, String name, String type) {
    this.declaration = new Declaration(owner, name, type);
    this.field = declaration.findField();
  }

  boolean exists() {
    return field != null;
  }

  /// Returns the value of a field that Ratis never leaves null.
  Object get(Object owner) {
    return Objects.requireNonNull(getOrNull(owner));
  }

  @Nullable Object getOrNull(Object owner) {
    try {
      return Objects.requireNonNull(field).get(owner);
    } catch (IllegalAccessException e) {
      throw new LinkageError("cannot read " + this, e);
    }
  }

  void set(Object owner, Object value) {
    try {
      Objects.requireNonNull(field).set(owner, value);
    } catch (IllegalAccessException e) {
      throw new LinkageError("cannot write " + this, e);
    }
  }

  @Override
  public String toString() {
    return declaration.toString();
  }
}
