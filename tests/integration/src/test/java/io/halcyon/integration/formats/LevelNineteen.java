package io.halcyon.integration.formats;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlOptions;
import java.util.List;

/// What format level 19 adds to the archives of {@link RecordedFormatIT}: the change records of a
/// transaction, in the history that a slot protects.
final class LevelNineteen {
  private static final SqlOptions DATABASE = SqlOptions.DEFAULT.in("nineteen");

  private LevelNineteen() {}

  static void write(SqlClient cluster) {
    cluster.update("CREATE DATABASE nineteen");
    SqlClient sql = cluster.with(DATABASE);
    sql.update("CREATE TABLE outbox (id int PRIMARY KEY); CREATE PUBLICATION sent FOR ALL TABLES");
    sql.update("SELECT pg_create_logical_replication_slot('ordered', 'pgoutput')");
    sql.update(
        """
        INSERT INTO outbox VALUES (1); ALTER TABLE outbox ADD event text;
        UPDATE outbox SET id = 2; DELETE FROM outbox; TRUNCATE outbox
        """);
  }

  static void read(SqlClient cluster) {
    SqlClient sql = cluster.with(DATABASE);
    readSlot(sql);
    sql.query("SELECT pg_drop_replication_slot('ordered')");
  }

  /// The recorded slot loses its history after some days. `ChangeRecordsTest` has the bytes too.
  private static void readSlot(SqlClient sql) {
    List<String> types;
    try {
      types =
          column(
              sql,
              """
              SELECT chr(get_byte(data, 0)) FROM pg_logical_slot_peek_binary_changes(
                'ordered', NULL, NULL, 'proto_version', '1', 'publication_names', 'sent')
              """);
    } catch (SqlException e) {
      assertThat(
              column(
                  sql, "SELECT wal_status FROM pg_replication_slots WHERE slot_name = 'ordered'"))
          .as(e.toString())
          .containsExactly("lost");
      return;
    }
    assertThat(String.join("", types)).isEqualTo("BRIRUDTC");
  }

  private static List<String> column(SqlClient sql, String query) {
    return sql.query(query).stream().map(row -> String.valueOf(row.getString(0))).toList();
  }
}
