package io.halcyon.router.pgwire;

import io.halcyon.sql.context.SessionServices.NamedStatement;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.statement.Rows;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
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
  private final SqlSession session;
  private final MessageReader reader;
  private final Deque<Rows> results = new ArrayDeque<>();

  /// The statement most recently executed since the last Sync.
  private @Nullable Prepared last;

  /// The number of upcoming executions that must run individually.
  private int unbatchedRemaining;

  PipelinedBatch(SqlSession session, MessageReader reader) {
    this.session = session;
    this.reader = reader;
  }

  /// Returns the result of an execution that is part of a batch. Otherwise returns null, and the
  /// caller must execute the statement.
  @Nullable Rows tryExecute(NamedStatement named, Prepared prepared, @Nullable Object[] parameters)
      throws IOException {
    boolean again = prepared.equals(last);
    last = prepared;
    if (unbatchedRemaining > 0) {
      unbatchedRemaining--;
    } else if (again && results.isEmpty() && prepared.isBatchable()) {
      List<@Nullable Object[]> all = new ArrayList<>();
      all.add(parameters);
      addFollowing(named, all);
      if (all.size() > 1) {
        results.addAll(session.openEach(prepared, all));
        unbatchedRemaining = results.isEmpty() ? all.size() - 1 : 0;
      }
    }
    return results.poll();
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
    results.clear();
    last = null;
    unbatchedRemaining = 0;
  }
}
