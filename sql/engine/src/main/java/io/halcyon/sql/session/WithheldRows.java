package io.halcyon.sql.session;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.memory.Footprint;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.List;

/// Buffers a statement's result while it is small, so that the statement can be retried without the
/// client noticing. Owned by the session's thread.
final class WithheldRows {
  private static final long BYTES_MAX = 64 << 10;

  private final Client client;
  private final List<Batch> batches = new ArrayList<>();
  private List<OutputColumn> columns = List.of();
  private boolean returns;
  private long bytes;
  private boolean sending;

  /// @param withholds whether to buffer at all
  WithheldRows(Client client, boolean withholds) {
    this.client = client;
    this.sending = !withholds;
  }

  void columns(List<OutputColumn> announced) {
    columns = announced;
    returns = true;
    if (sending) {
      client.columns(columns);
    }
  }

  void add(Batch batch) {
    if (sending) {
      client.rows(columns, batch);
      return;
    }
    batches.add(batch);
    bytes += Footprint.of(batch);
    if (bytes > BYTES_MAX) {
      send();
    }
  }

  /// Sends the buffered rows, and stops buffering.
  void send() {
    if (sending) {
      return;
    }
    sending = true;
    if (returns) {
      client.columns(columns);
    }
    batches.forEach(batch -> client.rows(columns, batch));
    batches.clear();
  }

  /// Returns whether buffering has stopped, so that the client may have received rows.
  boolean isSending() {
    return sending;
  }
}
