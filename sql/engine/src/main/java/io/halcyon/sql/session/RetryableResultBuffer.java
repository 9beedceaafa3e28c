package io.halcyon.sql.session;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.List;

/// Buffers a statement's result while it is small, so that the statement can be retried without the
/// client noticing. Owned by the session's thread.
final class RetryableResultBuffer {
  private static final long BYTES_MAX = 64 << 10;

  private final Client client;
  private final List<Batch> batches = new ArrayList<>();
  private List<OutputColumn> columns = List.of();
  private boolean returnsRows;
  private long bytes;
  private boolean streaming;

  /// @param buffers whether to buffer at all
  RetryableResultBuffer(Client client, boolean buffers) {
    this.client = client;
    this.streaming = !buffers;
  }

  void columns(List<OutputColumn> announced) {
    columns = announced;
    returnsRows = true;
    if (streaming) {
      client.columns(columns);
    }
  }

  void add(Batch batch) {
    if (streaming) {
      client.rows(columns, batch);
      return;
    }
    batches.add(batch);
    bytes += SizeEstimator.of(batch);
    if (bytes > BYTES_MAX) {
      flush();
    }
  }

  /// Sends the buffered rows, and stops buffering.
  void flush() {
    if (streaming) {
      return;
    }
    streaming = true;
    if (returnsRows) {
      client.columns(columns);
    }
    batches.forEach(batch -> client.rows(columns, batch));
    batches.clear();
  }

  /// Returns whether buffering has stopped, so that the client may have received rows.
  boolean isStreaming() {
    return streaming;
  }
}
