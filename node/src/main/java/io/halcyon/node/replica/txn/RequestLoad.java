package io.halcyon.node.replica.txn;

import io.halcyon.node.replica.state.LoadSampler;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.Write;
import io.halcyon.txnwire.LoadClass;
import java.util.List;

/// Counts a coordinator's requests as load: the keys and ranges that clients read, lock and write.
/// The protocol's other requests, such as heartbeats and resolutions, do not count. Stateless.
public final class RequestLoad {
  private RequestLoad() {}

  /// Counts a request whose keys the shard owns.
  public static void recordRequest(LoadSampler load, Request request, LoadClass loadClass) {
    if (loadClass == LoadClass.BULK) {
      return;
    }
    switch (request) {
      case Request.Read read -> {
        for (Span span : read.spans()) {
          if (span.isPoint()) {
            load.recordKey(span.start().bytes());
          } else {
            load.recordRange(span.start().bytes(), loadClass == LoadClass.FAN_OUT);
          }
        }
      }
      case Request.Lock lock -> load.recordWrites(lock.keys(), Key::bytes);
      case Request.Prepare prepare -> recordWrites(load, prepare.writes());
      case Request.CommitOnePhase commit -> recordWrites(load, commit.writes());
      case Request.Commit commit -> recordWrites(load, commit.writes());
      case Request.NextValues next -> load.recordKey(next.txn().anchor().bytes());
      default -> {}
    }
  }

  private static void recordWrites(LoadSampler load, List<Write> writes) {
    load.recordWrites(writes, write -> write.key().bytes());
  }

  /// Counts the rows that a read has found in its ranges, and those of its index join.
  public static void recordResponse(
      LoadSampler load, Request request, LoadClass loadClass, Response response) {
    if (loadClass != LoadClass.BULK
        && request instanceof Request.Read read
        && response instanceof Response.Rows found
        && !found.rows().isEmpty()) {
      Span first = read.spans().getFirst();
      if (!first.isPoint()) {
        load.recordRows(first.start().bytes(), found.rows().size());
      }
      for (Row row : found.joined()) {
        load.recordKey(row.key().bytes());
      }
    }
  }
}
