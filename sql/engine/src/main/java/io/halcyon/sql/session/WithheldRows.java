package io.halcyon.sql.session;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.memory.Footprint;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.List;

/// What a statement returns, kept from the client as long as it is little: until then the statement
/// can run again unnoticed. Owned by the session's thread.
final class WithheldRows {
  private static final long BYTES_MAX = 64 << 10;

  private final Client client;
  private final List<Batch> batches = new ArrayList<>();
  private List<OutputColumn> columns = List.of();
  private boolean returns;
  private long bytes;
  private boolean sending;

  /// @param withholds whether anything is to be kept at all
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

  /// Sends what is kept, and the rest as it comes.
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

  /// Returns whether nothing is kept any more, so that the client may have seen something.
  boolean isSending() {
    return sending;
  }
}
