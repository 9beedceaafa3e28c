package io.halcyon.router.pgwire;

import io.halcyon.sql.context.SessionResources.NamedStatement;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.session.BatchExecution;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.statement.Rows;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Executes the statements of a driver's batch together, as far as their messages have arrived
/// (docs/internals/sql-execution.md#batches). This class only peeks at those messages. Each is
/// later read and answered normally, but its Execute finds the result ready. For updates and
/// deletes, only the rows are fetched together. Any failure in between aborts the transaction, and
/// so undoes all of them.
///
/// Owned by the connection's thread.
final class PipelinedBatch {
  /// The result of an execution that belongs to no batch.
  static final Supplier<@Nullable Rows> UNBATCHED = () -> null;

  private final SqlSession session;
  private final MessageReader reader;

  /// The batch to which the upcoming executions belong, and the index of the next.
  private @Nullable BatchExecution batch;

  private int next;
  private int size;

  /// The statement most recently executed since the last Sync.
  private @Nullable Prepared last;

  PipelinedBatch(SqlSession session, MessageReader reader) {
    this.session = session;
    this.reader = reader;
  }

  /// Returns the supplier of an execution's result. It gives null unless a batch has run the
  /// statement, and the caller must then execute it.
  Supplier<@Nullable Rows> resultOf(
      NamedStatement named, Prepared prepared, @Nullable Object[] parameters) throws IOException {
    boolean again = prepared.equals(last);
    last = prepared;
    if (next == size) {
      batch = null;
    }
    if (batch == null && again && prepared.isBatchable()) {
      List<@Nullable Object[]> all = new ArrayList<>();
      all.add(parameters);
      addFollowing(named, all);
      if (all.size() > 1) {
        batch = session.executeEach(prepared, all);
        next = 0;
        size = all.size();
      }
    }
    BatchExecution own = batch;
    if (own == null) {
      return UNBATCHED;
    }
    int index = next++;
    return () -> own.result(index);
  }

  /// Adds the parameters of each buffered Bind and Execute pair of this statement. Stops at any
  /// other message, except a Describe between the two.
  private void addFollowing(NamedStatement named, List<@Nullable Object[]> all) throws IOException {
    Supplier<@Nullable Message> ahead = reader.lookAhead();
    try {
      for (Message bind = ahead.get();
          bind != null
              && bind.type() == 'B'
              && bind.text().isEmpty()
              && bind.text().equals(named.name());
          bind = ahead.get()) {
        @Nullable Object[] parameters = BindDecoder.parameters(bind, named, session);
        Message next = ahead.get();
        if (next != null && next.type() == 'D') {
          next = ahead.get();
        }
        if (next == null || next.type() != 'E' || !next.text().isEmpty()) {
          return;
        }
        all.add(parameters);
      }
    } catch (SqlError _) {
      // The batch ends before this message, which fails in the same way when it is read.
    }
  }

  /// Ends the batch, because something other than an execution of a prepared statement has arrived.
  void reset() {
    batch = null;
    last = null;
  }
}
