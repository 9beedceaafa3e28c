package io.halcyon.sql.engine;

import io.halcyon.sql.access.BatchSource;
import io.halcyon.sql.bind.BoundQuery.OutputColumn;
import io.halcyon.sql.value.Batch;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What a statement has come to that is done: its tag, and perhaps rows.
public final class Outcome implements Rows {
  private final String tag;
  private final List<OutputColumn> columns;
  private final BatchSource batches;
  private final Supplier<@Nullable Batch> afterCommit;

  Outcome(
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

  static Outcome of(String tag, List<OutputColumn> columns, List<Batch> batches) {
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

  /// Returns that of a query whose rows are all there.
  static Rows selected(List<OutputColumn> columns, List<Batch> rows) {
    return of("SELECT " + rows.stream().mapToLong(Batch::size).sum(), columns, rows);
  }
}
