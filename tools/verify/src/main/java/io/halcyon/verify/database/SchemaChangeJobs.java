package io.halcyon.verify.database;

import static io.halcyon.verify.database.SqlFailures.translated;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlOptions;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import java.time.Duration;
import java.util.List;

/// Runs DDL that processes all rows of the pair table as schema change jobs (docs/adr/0050).
///
/// The statements are valid in any order, even if the job of a killed router finishes much later.
final class SchemaChangeJobs {
  /// More rows than DDL processes in its own transaction. Half of them sort before the workload's
  /// keys, so that a job reaches those keys halfway through.
  private static final int ROWS = 8_000;

  /// Longer than it takes to resume a job that a fault has interrupted.
  private static final Duration STATEMENT_TIMEOUT = Duration.ofMinutes(1);

  /// The SQLSTATE of a job that concurrent activity has restarted too often.
  private static final String OUTDATED = SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE;

  /// The statements of each change: any cleanup that it needs, then the job.
  private static final List<List<String>> CHANGES =
      List.of(
          List.of(
              "DROP INDEX IF EXISTS @pair_by_length",
              "CREATE INDEX IF NOT EXISTS pair_by_length ON @pair (length(v), k)"),
          List.of(
              "DROP INDEX IF EXISTS @pair_by_digest",
              "CREATE UNIQUE INDEX IF NOT EXISTS pair_by_digest ON @pair (md5(k || v))"),
          List.of(
              "ALTER TABLE @pair DROP COLUMN IF EXISTS tag, DROP COLUMN IF EXISTS padding",
              // With the padding, this and later rewrites are large enough to be ingested.
              """
              ALTER TABLE @pair ADD COLUMN IF NOT EXISTS tag uuid DEFAULT gen_random_uuid() UNIQUE,
                ADD COLUMN IF NOT EXISTS padding text DEFAULT repeat(md5(random()::text), 10)\
              """),
          List.of("ALTER TABLE @pair ALTER COLUMN v TYPE text USING v || ''"),
          List.of(
              """
              ALTER TABLE @pair DROP CONSTRAINT IF EXISTS named,
              ADD CONSTRAINT named CHECK (k <> '')\
              """));

  private final SqlClient sql;
  private final SqlSchema schema;

  SchemaChangeJobs(SqlClient sql, SqlSchema schema) {
    this.sql = sql.with(SqlOptions.DEFAULT.withStatementTimeout(STATEMENT_TIMEOUT));
    this.schema = schema;
  }

  void fill() {
    String rows =
        """
        INSERT INTO @pair SELECT CASE i % 2 WHEN 0 THEN '!' ELSE '~' END || i, i::text
        FROM generate_series(1, $1::integer) i ON CONFLICT DO NOTHING\
        """;
    translated(() -> sql.update(schema.in(rows), rowCount()));
  }

  /// Each of two partitions needs enough rows for a job.
  private int rowCount() {
    return schema.pinned() ? ROWS * 3 / 2 : ROWS;
  }

  void change(int choice) {
    List<List<String>> changes = schema.pinned() ? new PinnedPairs(sql, schema).changes() : CHANGES;
    changes.get(choice % changes.size()).forEach(statement -> translated(() -> run(statement)));
  }

  private long run(String statement) {
    try {
      return sql.update(schema.in(statement));
    } catch (SqlException e) {
      if (e.sqlState().equals(OUTDATED)) {
        String why = String.valueOf(e.getMessage());
        throw new HalcyonException(new Failure.TxnEnded(Failure.EndCause.UNKNOWN, why), e);
      }
      throw e;
    }
  }

  void inspect() {
    String filled = "SELECT count(*) FROM @pair WHERE k IN ('!' || v, '~' || v)";
    long found = translated(() -> sql.query(schema.in(filled))).getFirst().getLong(0);
    if (found != rowCount()) {
      throw new WrongAnswerException(
          "%d of the %d rows that nobody changes are as they were".formatted(found, rowCount()));
    }
    String indexes =
        "SELECT bt_index_check(indexrelid) FROM pg_index WHERE indrelid "
            + (schema.pinned()
                ? "IN ('@resident'::regclass, '@moving'::regclass)"
                : "= '@pair'::regclass");
    translated(() -> sql.query(schema.in(indexes)));
  }
}
