package io.halcyon.sql.execute.operator;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.memory.PagedSpool;
import io.halcyon.sql.memory.Pages.Page;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Shares one source among any number of readers. Rows are read when the first reader needs them,
/// and spooled for the others, on disk if necessary. Owned by one thread.
public final class SharedSpool implements AutoCloseable {
  private final BatchSource source;
  private final PagedSpool spool;
  private boolean ended;
  // A source cannot continue after an error, which a reader may have caught. Later reads throw it
  // again.
  private @Nullable SqlError failure;

  public SharedSpool(BatchSource source, List<SqlType> types, OperatorMemory memory) {
    this.source = source;
    this.spool = new PagedSpool(types, memory);
  }

  /// Reads all remaining rows now.
  public void drain() {
    while (!ended) {
      readBatch();
    }
  }

  private void readBatch() {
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
      spool.add(rows);
    }
  }

  /// Returns a new reader that starts at the first row.
  public BatchSource read() {
    return new BatchSource() {
      private int at;

      @Override
      public @Nullable Batch next() {
        if (at == spool.size() && !ended) {
          readBatch();
        }
        if (at == spool.size()) {
          return null;
        }
        Page page = spool.at(at);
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
    spool.close();
  }
}
