package io.halcyon.node.replica.read;

import io.halcyon.core.failure.Failure;
import io.halcyon.node.replica.state.LoadSampler;
import io.halcyon.node.replica.state.Ownership;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Span;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A read that can be executed once its timestamp is chosen.
interface Query {
  /// A response and the greatest timestamp that it depends on.
  record ReadResult(byte[] body, long timestamp) {}

  /// Returns the keys that it reads.
  List<Span> spans();

  /// Reads the versions at `readAt`. The keys must have no intent at or below it.
  ReadResult read(ShardStore store, long readAt);

  /// Returns why the shard must not serve this read, or null.
  @Nullable Failure checkOwnership(Ownership ownership);

  /// Counts this read as load, once its ownership is checked.
  void record(LoadSampler load);

  /// Returns the requested timestamp; 0 for now.
  long readAt();

  long maxStalenessMillis();

  /// Returns this read as a request to the participant.
  Request.Read toParticipantRead(long readAt);

  /// Encodes the participant's rows as the response body.
  byte[] encodeResponse(Response.Rows rows);
}
