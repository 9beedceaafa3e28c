package io.halcyon.sql.session;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedLiteral;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.statement.TypedValue;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Evaluates `AS OF SYSTEM TIME`, whose argument is a timestamp or an interval relative to now,
/// such as `'-10s'`. Stateless.
final class AsOfSystemTime {
  private AsOfSystemTime() {}

  /// Returns the time as a packed HLC timestamp.
  static long timestamp(SessionExecutor executor, Expression time) {
    long micros = micros(executor, time);
    long millis = Math.floorDiv(micros, 1_000L) + Calendar.EPOCH_SECONDS * 1_000;
    if (millis <= 0 || millis >= HlcTimestamp.millisOf(HlcTimestamp.MAX_PACKED)) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE, "the read timestamp must be in the past", time.at());
    }
    long within = Math.floorMod(micros, 1_000L);
    return within == 0 ? HlcTimestamp.packMillis(millis) : HlcTimestamp.packMillis(millis + 1) - 1;
  }

  /// Returns the time in microseconds since 2000-01-01 UTC.
  private static long micros(SessionExecutor executor, Expression time) {
    SessionExecutor.ScalarResult given = executor.scalar("SELECT (" + Printer.print(time) + ")");
    SqlType type = given.type();
    @Nullable Object value = given.value();
    if (type == null || value == null) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE, "AS OF SYSTEM TIME must not be null", time.at());
    }
    String text = TextFormats.writeIso(type, value, executor.context()).strip();
    boolean fromNow = type.equals(Types.INTERVAL) || text.startsWith("-");
    // Only the present needs `now()`, which may wait for the clock to pass the latest commit.
    String sql =
        fromNow
            ? "SELECT CASE WHEN %1$s::interval > '-1 ms' THEN now() ELSE $1 END + %1$s::interval"
            : "SELECT %s::timestamptz";
    var arrival = new TypedValue(Types.TIMESTAMPTZ, executor.context().times().arrivalMicros());
    Object moment =
        executor
            .scalar(sql.formatted(QuotedLiteral.of(text)), fromNow ? List.of(arrival) : List.of())
            .value();
    if (moment instanceof Long micros) {
      return micros;
    }
    throw new SqlError(
        SqlState.INVALID_PARAMETER_VALUE, "AS OF SYSTEM TIME: \"%s\"".formatted(text), time.at());
  }

  /// Binds a statement against the catalog of the time that it reads, and leaves the session's
  /// transaction as it was.
  static Prepared binding(
      SessionExecutor executor,
      SessionTransaction transaction,
      Statement statement,
      Supplier<Prepared> prepare) {
    Expression time = statement instanceof Query query ? query.asOf() : null;
    boolean idle = transaction.state() == SessionState.IDLE;
    if (time == null || !(idle || (transaction.state().isImplicit() && !transaction.hasRead()))) {
      // In a transaction that has its snapshot, the statement fails when it runs.
      return prepare.get();
    }
    transaction.beginImplicit();
    TransactionMode before = transaction.mode();
    try {
      transaction.changeMode(before.asOf(timestamp(executor, time)));
      Prepared prepared = prepare.get();
      transaction.changeMode(before);
      if (idle) {
        transaction.commit();
      }
      return prepared;
    } finally {
      if (idle && transaction.state() != SessionState.IDLE) {
        transaction.rollback();
      }
    }
  }

  /// Sets the transaction's read timestamp if the statement has `AS OF SYSTEM TIME`.
  static void applyTo(SessionExecutor executor, SessionTransaction transaction, Prepared prepared) {
    Expression time = prepared.asOf();
    if (time != null && transaction.state().isImplicit()) {
      transaction.changeMode(transaction.defaultMode().asOf(timestamp(executor, time)));
    } else if (time != null) {
      throw SqlError.unsupported("AS OF SYSTEM TIME within a transaction", time.at())
          .withHint(
              "Use BEGIN AS OF SYSTEM TIME to set the read timestamp of a whole transaction.");
    }
  }
}
