package io.halcyon.sql.statement;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The result of a completed statement: its command tag, and possibly rows.
public final class Outcome implements Rows {
  private final String tag;
  private final List<OutputColumn> columns;
  private final BatchSource batches;
  private final Supplier<@Nullable Batch> afterCommit;

  public Outcome(
      String tag,
      List<OutputColumn> columns,
      BatchSource batches,
      Supplier<@Nullable Batch> afterCommit) {
    this.afterCommit = afterCommit;
    this.tag = tag;
    this.columns = columns;
    this.batches = batches;
  }

  /// Returns the outcome of a statement without rows.
  public static Outcome of(String tag) {
    return of(tag, List.of(), List.of());
  }

  public static Outcome of(String tag, List<OutputColumn> columns, List<Batch> batches) {
    return new Outcome(tag, columns, BatchSource.ofAll(() -> batches), () -> null);
  }

  @Override
  public List<OutputColumn> columns() {
    return columns;
  }

  @Override
  public @Nullable Batch next() {
    return batches.next();
  }

  @Override
  public @Nullable Batch afterCommit() {
    return afterCommit.get();
  }

  @Override
  public String tag(long returned) {
    return tag;
  }

  @Override
  public void close() {
    batches.close();
  }

  /// Returns the outcome of a query whose rows are all materialized.
  public static Rows selected(List<OutputColumn> columns, List<Batch> rows) {
    return of("SELECT " + rows.stream().mapToLong(Batch::size).sum(), columns, rows);
  }
}
