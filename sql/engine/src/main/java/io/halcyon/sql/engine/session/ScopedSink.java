package io.halcyon.sql.engine.session;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.engine.transaction.StatementFrame;
import io.halcyon.sql.engine.transaction.StatementStack;
import io.halcyon.sql.statement.RowSink;
import io.halcyon.sql.value.Batch;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/// A row sink that is written in its statement's frame and {@link StatementScope}.
record ScopedSink(
    StatementScope scope, StatementStack statementStack, StatementFrame statement, RowSink sink)
    implements RowSink {
  @Override
  public List<OutputColumn> columns() {
    return sink.columns();
  }

  @Override
  public void add(Batch rows, IntFunction<String> places) {
    var _ =
        inStatement(() -> {
          sink.add(rows, places);
          return true;
        });
  }

  @Override
  public long finish() {
    try {
      return inStatement(sink::finish);
    } finally {
      statementStack.close(statement);
    }
  }

  @Override
  public Object convert(Function<SessionContext, Object> conversion) {
    return inStatement(() -> sink.convert(conversion));
  }

  private <T> T inStatement(Supplier<T> work) {
    return scope.call(() -> statementStack.resume(statement, work));
  }
}
