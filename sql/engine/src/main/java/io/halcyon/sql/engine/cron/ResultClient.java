package io.halcyon.sql.engine.cron;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.Batch;
import java.util.List;
import java.util.function.Consumer;

/// Passes rows on, and summarizes the result of the last statement. Owned by one thread.
final class ResultClient implements Client {
  private final Consumer<Batch> sink;
  // The rows of the current statement; -1 unless it is one that returns rows.
  private long rowCount = -1;
  private String summary = "0 rows";

  ResultClient(Consumer<Batch> sink) {
    this.sink = sink;
  }

  /// Returns the number of rows as text, or the command tag of a statement without a result.
  String summary() {
    return summary;
  }

  @Override
  public void columns(List<OutputColumn> columns) {
    rowCount = 0;
  }

  @Override
  public void rows(List<OutputColumn> columns, Batch rows) {
    rowCount += rows.size();
    sink.accept(rows);
  }

  @Override
  public void done(String tag) {
    summary = rowCount < 0 ? tag : rowCount + (rowCount == 1 ? " row" : " rows");
    rowCount = -1;
  }

  @Override
  public void emptyQuery() {}

  @Override
  public void notice(String severity, SqlError notice) {}

  @Override
  public void setting(String name, String value) {}

  @Override
  public void copyIn(int columns, boolean binary) {
    throw noCopy();
  }

  @Override
  public byte[] copyData() {
    throw noCopy();
  }

  @Override
  public void copyData(List<byte[]> rows) {
    throw noCopy();
  }

  @Override
  public void copyOut(int columns, boolean binary) {
    throw noCopy();
  }

  @Override
  public void copyDone() {
    throw noCopy();
  }

  private static SqlError noCopy() {
    return SqlError.unsupported("COPY in a scheduled job");
  }
}
