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

/// Makes the runs of a driver's batch together, as far as its messages have come
/// (docs/internals/sql-execution.md#batches). These are only looked at here: each is then read and
/// answered as any other, but an Execute finds its outcome waiting. For updates and deletes only
/// the rows are fetched together. Whatever fails in between undoes the transaction, and so all of
/// them.
///
/// Owned by the connection's thread.
final class BatchRuns {
  private final SqlSession session;
  private final MessageReader reader;
  private final Deque<Rows> made = new ArrayDeque<>();

  /// What has been run last, since the last Sync.
  private @Nullable Prepared last;

  /// So many of the next runs are made one by one.
  private int singly;

  BatchRuns(SqlSession session, MessageReader reader) {
    this.session = session;
    this.reader = reader;
  }

  /// Returns the outcome of a run, if it is one of a series; else null, and it is still to be made.
  @Nullable Rows run(NamedStatement named, Prepared prepared, @Nullable Object[] parameters)
      throws IOException {
    boolean again = prepared.equals(last);
    last = prepared;
    if (singly > 0) {
      singly--;
    } else if (again && made.isEmpty() && prepared.runsInSeries()) {
      List<@Nullable Object[]> all = new ArrayList<>();
      all.add(parameters);
      addFollowing(named, all);
      if (all.size() > 1) {
        made.addAll(session.openEach(prepared, all));
        singly = made.isEmpty() ? all.size() - 1 : 0;
      }
    }
    return made.poll();
  }

  /// Adds the parameters of each Bind of the statement that is here with its Execute, up to
  /// anything else than these and a Describe between them.
  private void addFollowing(NamedStatement named, List<@Nullable Object[]> all) throws IOException {
    Supplier<@Nullable Message> ahead = reader.ahead();
    try {
      for (Message bind = ahead.get();
          bind != null
              && bind.type() == 'B'
              && bind.text().isEmpty()
              && bind.text().equals(named.name());
          bind = ahead.get()) {
        @Nullable Object[] parameters = Binding.parameters(bind, named, session);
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
      // The series ends before this message, which fails in the same way when it is read.
    }
  }

  /// Something else than a run of a prepared statement has come.
  void end() {
    made.clear();
    last = null;
    singly = 0;
  }
}
