package io.halcyon.sql.execute;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.memory.PagedSpool;
import io.halcyon.sql.memory.Pages.Page;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rows of one source for any number of readers: taken from it when the first of them needs
/// them, and kept for the others, on disk if need be. Owned by one thread.
final class SharedRows implements AutoCloseable {
  private final BatchSource source;
  private final PagedSpool kept;
  private boolean ended;
  // A source cannot go on after an error, which a reader may have caught.
  private @Nullable SqlError failure;

  SharedRows(BatchSource source, List<SqlType> types, OperatorMemory memory) {
    this.source = source;
    this.kept = new PagedSpool(types, memory);
  }

  /// Takes all rows now.
  void drain() {
    while (!ended) {
      take();
    }
  }

  private void take() {
    if (failure != null) {
      throw failure;
    }
    Batch rows;
    try {
      rows = source.next();
    } catch (SqlError e) {
      failure = e;
      throw e;
    }
    if (rows == null) {
      ended = true;
      source.close();
    } else {
      kept.add(rows);
    }
  }

  /// Returns another reader of all rows.
  BatchSource read() {
    return new BatchSource() {
      private int at;

      @Override
      public @Nullable Batch next() {
        if (at == kept.size() && !ended) {
          take();
        }
        if (at == kept.size()) {
          return null;
        }
        Page page = kept.at(at);
        int from = at - page.first();
        at = page.end();
        return page.rows().between(from, page.rows().size());
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public void close() {
    ended = true;
    source.close();
    kept.close();
  }
}
