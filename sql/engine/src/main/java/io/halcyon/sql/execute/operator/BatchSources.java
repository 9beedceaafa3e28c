package io.halcyon.sql.execute.operator;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.RowByRowRetry;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.statement.CpuYield;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.Vector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Factory methods and combinators for simple batch sources. Stateless.
public final class BatchSources {
  /// The limit for rows that are held briefly without a memory reservation, and are expected to be
  /// few.
  private static final long UNRESERVED_BYTES_MAX = 2 * ValueLimit.BYTES_MAX;

  private static final long GATHERED_BYTES_MAX = 4 << 20;

  private BatchSources() {}

  /// Returns a source of the given batches, none of which may be empty.
  public static BatchSource of(List<Batch> batches) {
    return new BatchSource() {
      private int at;

      @Override
      public @Nullable Batch next() {
        return at < batches.size() ? batches.get(at++) : null;
      }

      @Override
      public void close() {}
    };
  }

  /// Applies a function to each batch of a source, and skips empty results.
  public static BatchSource mapped(BatchSource input, UnaryOperator<Batch> change) {
    return new BatchSource() {
      @Override
      public @Nullable Batch next() {
        for (Batch rows = input.next(); rows != null; rows = input.next()) {
          Batch changed = change.apply(rows);
          if (changed.size() > 0) {
            return changed;
          }
        }
        return null;
      }

      @Override
      public void close() {
        input.close();
      }
    };
  }

  /// As {@link #mapped}, for a step that evaluates expressions. If the step fails on a row, the
  /// results of the preceding rows are returned first.
  public static BatchSource evaluated(
      BatchSource input,
      UnaryOperator<Batch> step,
      List<BoundExpression> expressions,
      List<OutputColumn> columns) {
    return new BatchSource() {
      private @Nullable SqlError failure;

      @Override
      public @Nullable Batch next() {
        if (failure != null) {
          throw failure;
        }
        for (Batch rows = input.next(); rows != null; rows = input.next()) {
          Batch results = apply(rows);
          if (results.size() > 0) {
            return results;
          }
        }
        return null;
      }

      private Batch apply(Batch rows) {
        try {
          return step.apply(rows);
        } catch (SqlError e) {
          RowByRowRetry retry = RowByRowRetry.of(rows, step, e, expressions);
          failure = retry.error();
          return retry.rows(columns);
        }
      }

      @Override
      public void close() {
        input.close();
      }
    };
  }

  /// Returns the given batches, none of which may be empty, followed by those of a source.
  public static BatchSource concat(List<Batch> first, BatchSource rest) {
    return new BatchSource() {
      private int at;

      @Override
      public @Nullable Batch next() {
        return at < first.size() ? first.get(at++) : rest.next();
      }

      @Override
      public void close() {
        rest.close();
      }
    };
  }

  /// Returns a source that throws once its statement is cancelled or times out. Its batches are
  /// yield points.
  public static BatchSource cancellable(BatchSource input, MemoryBudget statement) {
    return new BatchSource() {
      @Override
      public @Nullable Batch next() {
        statement.checkNotCancelled();
        Batch batch = input.next();
        if (batch != null) {
          CpuYield.beforeBatch(batch.size());
        }
        return batch;
      }

      @Override
      public void close() {
        input.close();
      }
    };
  }

  /// Returns a source that is created when its first batch is requested.
  public static BatchSource lazily(Supplier<BatchSource> source) {
    return new BatchSource() {
      private @Nullable BatchSource made;
      private boolean closed;

      @Override
      public @Nullable Batch next() {
        if (closed) {
          return null;
        }
        BatchSource rows = made;
        if (rows == null) {
          rows = source.get();
          made = rows;
        }
        return rows.next();
      }

      @Override
      public void close() {
        closed = true;
        if (made != null) {
          made.close();
        }
      }
    };
  }

  /// Reads all batches of a source, reserves their memory, and closes the source.
  public static List<Batch> readAll(BatchSource input, MemoryBudget budget) {
    try (input) {
      List<Batch> all = new ArrayList<>();
      for (Batch rows = input.next(); rows != null; rows = input.next()) {
        budget.reserve(rows);
        all.add(rows);
      }
      return all;
    }
  }

  /// Reads a source into one short-lived batch without reserving memory, and closes the source.
  public static Batch readAsOneBatch(BatchSource input, List<OutputColumn> columns) {
    try (input) {
      List<Batch> all = new ArrayList<>();
      long bytes = 0;
      for (Batch rows = input.next(); rows != null; rows = input.next()) {
        bytes += SizeEstimator.of(rows);
        if (bytes > UNRESERVED_BYTES_MAX) {
          throw new SqlError(SqlState.OUT_OF_MEMORY, "out of memory for this statement")
              .withDetail(
                  "One operator would hold more than %d bytes.".formatted(UNRESERVED_BYTES_MAX))
              .withHint("Read fewer rows or columns; ANALYZE may lead to another plan.");
        }
        all.add(rows);
      }
      return all.isEmpty() ? Batches.nulls(columns, 0) : Batches.concat(all, columns);
    }
  }

  /// Reads a source into one batch, reserves its memory, and closes the source.
  public static Batch readAsOneBatch(
      BatchSource input, List<OutputColumn> columns, MemoryBudget budget) {
    List<Batch> all = readAll(input, budget);
    return all.isEmpty() ? Batches.nulls(columns, 0) : Batches.concat(all, columns);
  }

  /// Splits large batches into batches of at most the standard size. A sort or a window may return
  /// all its rows in one batch, and values computed from it would be as large.
  public static BatchSource sliced(BatchSource input) {
    return sliced(input, () -> Batch.ROWS);
  }

  /// Splits batches so that none exceeds `rowsMax`, which is called before each batch and must
  /// return at least 1.
  public static BatchSource sliced(BatchSource input, IntSupplier rowsMax) {
    return new BatchSource() {
      private @Nullable Batch large;
      private int at;

      @Override
      public @Nullable Batch next() {
        Batch rows = large == null ? input.next() : large;
        int limit = rowsMax.getAsInt();
        if (rows == null || (at == 0 && rows.size() <= limit)) {
          return rows;
        }
        Batch slice = rows.between(at, Math.min(rows.size(), at + limit));
        at = (at + slice.size()) % rows.size();
        large = at == 0 ? null : rows;
        return slice;
      }

      @Override
      public void close() {
        large = null;
        input.close();
      }
    };
  }

  /// Coalesces small batches up to the standard size.
  public static BatchSource coalesced(BatchSource input, List<OutputColumn> columns) {
    return coalesced(input, columns, () -> Batch.ROWS);
  }

  /// Coalesces small batches until they have `enough` rows, which is called before each batch.
  public static BatchSource coalesced(
      BatchSource input, List<OutputColumn> columns, IntSupplier enough) {
    return new BatchSource() {
      private boolean ended;

      @Override
      public @Nullable Batch next() {
        List<Batch> some = new ArrayList<>();
        int count = 0;
        long bytes = 0;
        while (!ended && count < enough.getAsInt() && bytes < GATHERED_BYTES_MAX) {
          Batch rows = input.next();
          ended = rows == null;
          if (rows != null) {
            some.add(rows);
            count += rows.size();
            bytes += SizeEstimator.of(rows);
          }
        }
        return some.isEmpty() ? null : Batches.concat(some, columns);
      }

      @Override
      public void close() {
        input.close();
      }
    };
  }

  /// Concatenates several sources.
  public static BatchSource chain(List<BatchSource> sources) {
    Deque<BatchSource> left = new ArrayDeque<>(sources);
    return new BatchSource() {
      @Override
      public @Nullable Batch next() {
        for (; !left.isEmpty(); left.remove().close()) {
          Batch rows = left.element().next();
          if (rows != null) {
            return rows;
          }
        }
        return null;
      }

      @Override
      public void close() {
        left.forEach(BatchSource::close);
      }
    };
  }

  /// Reorders columns into the query's order.
  ///
  /// @param places the input position of each output column
  public static BatchSource rearranged(BatchSource rows, int[] places) {
    return IntStream.range(0, places.length).allMatch(i -> places[i] == i)
        ? rows
        : mapped(
            rows,
            batch ->
                new Batch(
                    batch.size(), Arrays.stream(places).mapToObj(batch.columns()::get).toList()));
  }

  /// Places the input columns at the given positions of a wider row, whose other columns are NULL.
  ///
  /// @param places the output positions, ascending
  public static BatchSource widened(
      BatchSource rows, List<Integer> places, List<OutputColumn> columns) {
    return mapped(
        rows,
        batch -> {
          List<Vector> wide = new ArrayList<>(columns.size());
          int at = 0;
          for (int i = 0; i < columns.size(); i++) {
            boolean present = at < places.size() && places.get(at) == i;
            wide.add(
                present
                    ? batch.columns().get(at++)
                    : Vector.repeat(columns.get(i).type().physicalType(), null, batch.size()));
          }
          return new Batch(batch.size(), wide);
        });
  }

  public static List<SqlType> types(List<OutputColumn> columns) {
    return columns.stream().map(OutputColumn::type).toList();
  }
}
