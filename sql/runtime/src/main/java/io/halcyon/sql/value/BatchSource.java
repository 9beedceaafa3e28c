package io.halcyon.sql.value;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A pull-based stream of row batches. Owned by one thread.
public interface BatchSource extends AutoCloseable {
  /// Returns the next batch, which is never empty; null at the end.
  @Nullable Batch next();

  /// Releases the source's resources. Idempotent.
  @Override
  void close();

  /// Returns a source of one batch, or an empty source if the batch is empty.
  static BatchSource of(Batch rows) {
    return lazily(() -> rows);
  }

  /// Returns a source whose batches are computed on first use. None of them may be empty.
  static BatchSource ofAll(Supplier<List<Batch>> batches) {
    return new BatchSource() {
      private @Nullable Iterator<Batch> left;

      @Override
      public @Nullable Batch next() {
        Iterator<Batch> rows = left;
        if (rows == null) {
          rows = batches.get().iterator();
          left = rows;
        }
        return rows.hasNext() ? rows.next() : null;
      }

      @Override
      public void close() {
        left = Collections.emptyIterator();
      }
    };
  }

  /// Returns a source of one batch that is computed on first use, or an empty source if the batch
  /// is empty.
  static BatchSource lazily(Supplier<Batch> rows) {
    return new BatchSource() {
      private boolean given;

      @Override
      public @Nullable Batch next() {
        if (given) {
          return null;
        }
        given = true;
        Batch batch = rows.get();
        return batch.size() == 0 ? null : batch;
      }

      @Override
      public void close() {
        given = true;
      }
    };
  }
}
