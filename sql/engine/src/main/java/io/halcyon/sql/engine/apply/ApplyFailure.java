package io.halcyon.sql.engine.apply;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.store.SubscriptionProgress;
import io.halcyon.sql.engine.transaction.SqlFailureTranslator;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.Lsn;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An error of a subscription's job, with the table, row and source transaction that it concerns.
/// Immutable.
final class ApplyFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final int TEXT_CHARS_MAX = 2_000;
  private static final Pattern KEY_IN_DETAIL =
      Pattern.compile("(?s)Key (\\(.*?\\)=\\(.*?\\)) (?:already exists|is duplicated|conflicts)");

  /// The SQLSTATEs, and their classes, of errors that are due to the state of the source, the
  /// network or the cluster, and not to the data. 53200 and 53400 are limits that data exceeds.
  private static final Pattern TEMPORARY =
      Pattern.compile("(?!08P01|53200|53400)(08|40|53|57|55006|55P03|25P03|25P04|58030).*");

  private final SqlError error;
  private final @Nullable String table;
  private final boolean pinned;
  private final @Nullable String key;
  private final transient Lsn finishLsn;

  private ApplyFailure(
      SqlError error, @Nullable String table, boolean pinned, @Nullable String key, Lsn finishLsn) {
    super(error.sqlState(), null, false, false);
    this.error = error;
    this.table = table;
    this.pinned = pinned;
    this.key = key;
    this.finishLsn = finishLsn;
  }

  /// Wraps an error, with the table and key that it names itself.
  static ApplyFailure of(RuntimeException thrown) {
    if (thrown instanceof ApplyFailure failure) {
      return failure;
    }
    SqlError error =
        switch (thrown) {
          case SqlError own -> own;
          case HalcyonException failed -> SqlFailureTranslator.toSqlError(failed);
          default -> SqlError.unexpected(thrown);
        };
    SqlError.Subject subject = error.subject();
    Matcher key = KEY_IN_DETAIL.matcher(Objects.requireNonNullElse(error.detail(), ""));
    return new ApplyFailure(
        error,
        subject == null || subject.table() == null
            ? null
            : subject.schema() + "." + subject.table(),
        false,
        key.lookingAt() ? key.group(1) : null,
        Lsn.NONE);
  }

  /// Returns the failure of a table and, unless `row` is null, of the row with this key.
  ApplyFailure in(String qualifiedName, @Nullable String row) {
    return new ApplyFailure(error, qualifiedName, pinned, row == null ? key : row, finishLsn);
  }

  /// Returns the failure as one whose values must not be stored outside a tablespace.
  ApplyFailure pinnedIf(boolean condition) {
    return new ApplyFailure(error, table, pinned || condition, key, finishLsn);
  }

  ApplyFailure ofTransaction(Lsn lsn) {
    return new ApplyFailure(error, table, pinned, key, lsn);
  }

  boolean isTemporary() {
    return TEMPORARY.matcher(error.sqlState()).matches();
  }

  /// Returns whether the transaction has certainly not committed, and may succeed at once.
  boolean isSerializationFailure() {
    return isSerializationFailure(error.sqlState());
  }

  static boolean isSerializationFailure(String sqlState) {
    return sqlState.equals(SqlState.SERIALIZATION_FAILURE)
        || sqlState.equals(SqlState.DEADLOCK_DETECTED);
  }

  SubscriptionProgress.Problem toProblem(int revision, long micros) {
    String text =
        Stream.of(error.message(), error.detail(), error.hint(), error.context())
            .filter(Objects::nonNull)
            .collect(Collectors.joining("\n"));
    // A transaction that times out may do so each time, and then has to be skipped.
    boolean blamed = !isTemporary() || error.sqlState().equals(SqlState.TRANSACTION_TIMEOUT);
    var problem =
        new SubscriptionProgress.Problem(
            revision,
            isTemporary(),
            error.sqlState(),
            shortened(text, TEXT_CHARS_MAX),
            table,
            key == null ? null : shortened(key, TEXT_CHARS_MAX),
            blamed ? finishLsn : Lsn.NONE,
            micros);
    return pinned ? problem.withoutValues() : problem;
  }

  static String shortened(String text, int charsMax) {
    return text.codePointCount(0, text.length()) <= charsMax
        ? text
        : text.substring(0, text.offsetByCodePoints(0, charsMax)) + "...";
  }
}
