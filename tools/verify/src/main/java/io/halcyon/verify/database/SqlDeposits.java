package io.halcyon.verify.database;

import static io.halcyon.verify.database.SqlFailures.runTranslated;
import static io.halcyon.verify.database.SqlFailures.translated;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlRow;
import io.halcyon.client.SqlSession;
import java.util.ArrayList;
import java.util.List;

/// Deposits in a table with a `bigserial` key. The row with the key 0 holds the opening balance.
final class SqlDeposits implements Deposits {
  private static final int PAGE_ROWS = 5_000;

  private static final String COLUMNS =
      "(id bigserial PRIMARY KEY, balance bigint NOT NULL, token bigint NOT NULL)";

  /// Returns no row, so that a replay after a conflict succeeds.
  private static final String DEPOSIT =
      """
      INSERT INTO @deposit (balance, token)
      SELECT balance + 1, $1::bigint FROM @deposit ORDER BY id DESC LIMIT 1\
      """;

  private static final String PAGE =
      "SELECT id, token, balance FROM @deposit WHERE id > $1 ORDER BY id LIMIT " + PAGE_ROWS;

  private final SqlClient sql;
  private final SqlSchema schema;

  SqlDeposits(SqlClient sql, SqlSchema schema) {
    this.sql = sql;
    this.schema = schema;
  }

  @Override
  public void create() {
    runTranslated(() -> {
      schema.createTable(sql, "deposit", COLUMNS);
      sql.update(schema.in("INSERT INTO @deposit VALUES (0, 0, 0) ON CONFLICT DO NOTHING"));
    });
  }

  @Override
  public void deposit(long token) {
    translated(() -> {
      try (SqlSession session = sql.open()) {
        session.update("BEGIN ISOLATION LEVEL SERIALIZABLE");
        session.update(schema.in(DEPOSIT), token);
        return session.update("COMMIT");
      }
    });
  }

  @Override
  public List<Entry> entries() {
    List<Entry> entries = new ArrayList<>();
    for (List<SqlRow> page = pageAfter(0);
        !page.isEmpty();
        page = pageAfter(page.getLast().getLong(0))) {
      page.forEach(row -> entries.add(new Entry(row.getLong(1), row.getLong(2))));
    }
    return entries;
  }

  private List<SqlRow> pageAfter(long id) {
    return translated(() -> sql.query(schema.in(PAGE), id));
  }
}
