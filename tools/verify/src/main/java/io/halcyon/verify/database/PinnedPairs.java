package io.halcyon.verify.database;

import static io.halcyon.verify.database.SqlFailures.runTranslated;
import static io.halcyon.verify.database.SqlFailures.translated;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlOptions;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import java.time.Duration;
import java.util.List;

/// The table of pairs as two partitions. One stays in a tablespace and the other moves in and out,
/// so transactions span placement groups.
record PinnedPairs(SqlClient sql, SqlSchema schema) {

  /// A rule without labels is refused only while dropped rules still count towards the limit.
  private static final String RULE_REFUSED = SqlState.INVALID_PARAMETER_VALUE;

  /// Creating a tablespace starts shards, which takes longer than the timeout of an operation.
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /// Idempotent.
  void create() {
    translated(this::createTablespace);
    String bound = "PARTITION OF @pair FOR VALUES WITH (MODULUS 2, REMAINDER %d)";
    String clause = hasTablespace() ? " TABLESPACE " + schema.name() : "";
    String resident = "CREATE TABLE IF NOT EXISTS @resident " + bound.formatted(0) + clause;
    translated(() -> sql.update(schema.in(resident)));
    runTranslated(() -> schema.createTable(sql, "moving", bound.formatted(1)));
  }

  private long createTablespace() {
    try {
      return sql.with(SqlOptions.DEFAULT.withStatementTimeout(TIMEOUT))
          .update("CREATE TABLESPACE " + schema.name() + " LOCATION ''");
    } catch (SqlException e) {
      if (e.sqlState().equals(RULE_REFUSED)) {
        throw new HalcyonException(new Failure.Unavailable(e.text()), e);
      }
      // Without a superuser both partitions stay unpinned, so that all workloads still run.
      if (!e.sqlState().equals(SqlState.INSUFFICIENT_PRIVILEGE)
          && !e.sqlState().equals(SqlState.DUPLICATE_OBJECT)) {
        throw e;
      }
      return 0;
    }
  }

  private boolean hasTablespace() {
    return !translated(
            () -> sql.query("SELECT 1 FROM pg_tablespace WHERE spcname = $1::name", schema.name()))
        .isEmpty();
  }

  /// Returns the statements of each change, as {@link SchemaChangeJobs} runs them.
  List<List<String>> changes() {
    List<String> index =
        List.of(
            "DROP INDEX IF EXISTS @by_length",
            "CREATE INDEX IF NOT EXISTS by_length ON @resident (length(v), k)");
    String move = "ALTER TABLE @moving SET TABLESPACE ";
    return hasTablespace()
        ? List.of(index, List.of(move + schema.name(), move + "pg_default"))
        : List.of(index);
  }
}
