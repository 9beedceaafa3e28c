package io.halcyon.sql.session;

import io.halcyon.core.replay.ReplayLog;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.context.RecordedInputs;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Stands between one statement and the session's client, through all attempts of the statement.
///
/// It counts the messages and rows of the result, and computes their checksum. A later attempt must
/// first reproduce those that the client has already received; only the rest is sent. The data of a
/// `COPY FROM` is kept, and given to later attempts again. Owned by the session's thread.
final class ReplayClient implements Client {
  /// An attempt has contradicted what the client has received. No SQL handler catches it.
  static final class ResultChanged extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ResultChanged() {
      super(null, null, false, false);
    }
  }

  private static final int PIECE_BYTES = 32;

  private final Supplier<SessionContext> contexts;
  private final ReplayLog<?> log;
  private final RecordedInputs inputs;
  // Null once the statement has ended, so that all of its result has been received.
  private @Nullable Client client;
  private @Nullable ResultChecksum checksum;
  private long produced;
  private long sent;
  private long sentChecksum;
  private boolean announcedWrite;
  private List<byte[]> copied = List.of();
  private int copiedRead;
  private boolean copyEnded;

  /// @param log is charged for the data of a `COPY FROM`
  ReplayClient(
      Client client, Supplier<SessionContext> contexts, ReplayLog<?> log, RecordedInputs inputs) {
    this.inputs = inputs;
    this.client = client;
    this.contexts = contexts;
    this.log = log;
  }

  /// Begins an attempt.
  void begin() {
    if (client != null && checksum != null && produced >= sent) {
      sent = produced;
      sentChecksum = checksum.value();
    }
    checksum = new ResultChecksum(contexts);
    produced = 0;
    copiedRead = 0;
  }

  /// Ends an attempt that has completed the statement, and returns the checksum of its result.
  ///
  /// @throws ResultChanged if the client has received more than that result
  long end(@Nullable SqlError error) {
    requireCaughtUp();
    ResultChecksum ended = checksum();
    if (error != null) {
      ended.addReport('E', error);
    }
    client = null;
    checksum = null;
    sent = 0;
    return ended.value();
  }

  /// @throws ResultChanged unless this attempt has reproduced all that the client has received
  void requireCaughtUp() {
    if (produced < sent) {
      throw new ResultChanged();
    }
  }

  private ResultChecksum checksum() {
    ResultChecksum current = checksum;
    if (current == null) {
      throw new IllegalStateException("the statement has ended");
    }
    return current;
  }

  /// Counts the message or row that was just added to the checksum, and returns whether the client
  /// has yet to receive it.
  private boolean isNew() {
    if (++produced == sent && checksum().value() != sentChecksum) {
      throw new ResultChanged();
    }
    return produced > sent;
  }

  private Client receiver() {
    return isNew() && client != null ? client : SilentClient.INSTANCE;
  }

  private Client receiverOf(char kind, String text) {
    checksum().add(kind, text);
    return receiver();
  }

  @Override
  public void mayWrite() {
    if (client != null && !announcedWrite) {
      announcedWrite = true;
      client.mayWrite();
    }
  }

  @Override
  public boolean wantsRows() {
    return client == null || produced < sent || client.wantsRows();
  }

  @Override
  public long rowLimit() {
    return client == null ? Long.MAX_VALUE : client.rowLimit();
  }

  @Override
  public void columns(List<OutputColumn> columns) {
    checksum().addColumns(columns);
    receiver().columns(columns);
  }

  @Override
  public void rows(List<OutputColumn> columns, Batch rows) {
    inputs.onResult();
    int skipped = 0;
    for (int row = 0; row < rows.size(); row++) {
      checksum().addRow(columns, rows, row);
      skipped += isNew() ? 0 : 1;
    }
    if (client != null && skipped < rows.size()) {
      client.rows(columns, rows.between(skipped, rows.size()));
    }
  }

  @Override
  public void done(String tag) {
    receiverOf('C', tag).done(tag);
  }

  @Override
  public void emptyQuery() {
    receiverOf('I', "").emptyQuery();
  }

  @Override
  public void notice(String severity, SqlError notice) {
    inputs.onResult();
    checksum().addReport('N', notice);
    receiver().notice(severity, notice);
  }

  @Override
  public void setting(String name, String value) {
    receiverOf('S', name + "=" + value).setting(name, value);
  }

  @Override
  public void copyIn(int columns, boolean binary) {
    receiverOf('G', columns + " " + binary).copyIn(columns, binary);
  }

  @Override
  public byte @Nullable [] copyData() {
    if (copiedRead < copied.size()) {
      return copied.get(copiedRead++);
    }
    if (copyEnded) {
      return null;
    }
    if (client == null) {
      // The statement failed before the end of its data.
      throw new ResultChanged();
    }
    byte[] piece = client.copyData();
    copyEnded = piece == null;
    if (piece != null && log.reserve(PIECE_BYTES + piece.length)) {
      copied = copied.isEmpty() ? new ArrayList<>() : copied;
      copied.add(piece);
    } else if (piece != null) {
      copied = List.of();
    }
    copiedRead = copied.size();
    return piece;
  }

  @Override
  public void copyOut(int columns, boolean binary) {
    receiverOf('H', columns + " " + binary).copyOut(columns, binary);
  }

  @Override
  public void copyData(List<byte[]> rows) {
    inputs.onResult();
    int skipped = 0;
    for (byte[] row : rows) {
      checksum().addBytes(row);
      skipped += isNew() ? 0 : 1;
    }
    if (client != null && skipped < rows.size()) {
      client.copyData(rows.subList(skipped, rows.size()));
    }
  }

  @Override
  public void copyDone() {
    receiverOf('c', "").copyDone();
  }
}
