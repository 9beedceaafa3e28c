package io.halcyon.clients.pgjdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.clients.ClusterOfSuites;
import io.halcyon.clients.Covered;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.postgresql.PGResultSetMetaData;

@Tag("slow")
class MetadataIT {
  @RegisterExtension static final ClusterOfSuites CLUSTER = new ClusterOfSuites();

  private static final String SCHEMA = "jdbc_metadata";

  @BeforeAll
  static void createTables() throws SQLException {
    CLUSTER.freshSchema(SCHEMA);
    try (Connection connection = CLUSTER.connect(SCHEMA, "");
        Statement statement = connection.createStatement()) {
      statement.execute(
          "create table customer (id bigserial primary key, email varchar(80) not null unique,"
              + " balance numeric(12,2) default 0, born date)");
      statement.execute(
          "create table purchase (customer_id bigint not null, number int not null,"
              + " note text, at timestamptz default now(), tags text[],"
              + " constraint purchase_pk primary key (customer_id, number),"
              + " constraint purchase_customer foreign key (customer_id) references customer"
              + " on delete cascade)");
      statement.execute("create index purchase_at on purchase (at desc)");
      statement.execute("create index purchase_note on purchase (lower(note))");
      statement.execute("create view rich as select id, email from customer where balance > 100");
      statement.execute("comment on table customer is 'who buys'");
      statement.execute("comment on column customer.email is 'where to write to'");
      statement.execute("create sequence counter");
      statement.execute("create type rank as enum ('silver', 'gold')");
    }
  }

  @AfterAll
  static void say() {
    Covered.say(
        "pgjdbc 42.7.15",
        "metadata: tables, columns, keys, indexes, types, schemas, catalogs, functions; of results"
            + " and parameters; updated results");
  }

  /// Returns the named columns of all rows, each row joined by `|`.
  private static List<String> rows(ResultSet rows, String... columns) throws SQLException {
    List<String> lines = new ArrayList<>();
    try (rows) {
      while (rows.next()) {
        List<String> values = new ArrayList<>();
        for (String column : columns) {
          values.add(String.valueOf((Object) rows.getString(column)));
        }
        lines.add(String.join("|", values));
      }
    }
    return lines;
  }

  private interface Question {
    ResultSet ask(DatabaseMetaData metadata) throws SQLException;
  }

  private static List<String> ask(Question question, String... columns) throws SQLException {
    try (Connection connection = CLUSTER.connect(SCHEMA, "")) {
      return rows(question.ask(connection.getMetaData()), columns);
    }
  }

  @Test
  void tablesOfAllKinds() throws Exception {
    assertThat(
            ask(
                m -> m.getTables(null, SCHEMA, "%", null),
                "TABLE_CAT",
                "TABLE_SCHEM",
                "TABLE_NAME",
                "TABLE_TYPE",
                "REMARKS"))
        .containsExactlyInAnyOrder(
            CLUSTER.database() + "|jdbc_metadata|customer_email_key|INDEX|null",
            CLUSTER.database() + "|jdbc_metadata|customer_pkey|INDEX|null",
            CLUSTER.database() + "|jdbc_metadata|purchase_at|INDEX|null",
            CLUSTER.database() + "|jdbc_metadata|purchase_note|INDEX|null",
            CLUSTER.database() + "|jdbc_metadata|purchase_pk|INDEX|null",
            CLUSTER.database() + "|jdbc_metadata|counter|SEQUENCE|null",
            CLUSTER.database() + "|jdbc_metadata|customer_id_seq|SEQUENCE|null",
            CLUSTER.database() + "|jdbc_metadata|customer|TABLE|who buys",
            CLUSTER.database() + "|jdbc_metadata|purchase|TABLE|null",
            CLUSTER.database() + "|jdbc_metadata|rich|VIEW|null");
    assertThat(ask(m -> m.getTables(null, SCHEMA, "cust%", new String[] {"TABLE"}), "TABLE_NAME"))
        .containsExactly("customer");
  }

  @Test
  void columnsWithTheirTypesAndDefaults() throws Exception {
    assertThat(
            ask(
                m -> m.getColumns(null, SCHEMA, "customer", "%"),
                "COLUMN_NAME",
                "DATA_TYPE",
                "TYPE_NAME",
                "COLUMN_SIZE",
                "DECIMAL_DIGITS",
                "IS_NULLABLE",
                "COLUMN_DEF",
                "IS_AUTOINCREMENT",
                "IS_GENERATEDCOLUMN",
                "REMARKS"))
        .containsExactly(
            "id|"
                + Types.BIGINT
                + "|bigserial|19|0|NO|"
                + "nextval('customer_id_seq'::regclass)|YES|NO|null",
            "email|" + Types.VARCHAR + "|varchar|80|0|NO|null|NO|NO|where to write to",
            "balance|" + Types.NUMERIC + "|numeric|12|2|YES|0|NO|NO|null",
            "born|" + Types.DATE + "|date|13|0|YES|null|NO|NO|null");
    assertThat(ask(m -> m.getColumns(null, SCHEMA, "purchase", "t%"), "DATA_TYPE", "TYPE_NAME"))
        .containsExactly(Types.ARRAY + "|_text");
  }

  @Test
  void keysInTheirOrder() throws Exception {
    assertThat(
            ask(
                m -> m.getPrimaryKeys(null, SCHEMA, "purchase"),
                "COLUMN_NAME",
                "KEY_SEQ",
                "PK_NAME"))
        .containsExactly("customer_id|1|purchase_pk", "number|2|purchase_pk");
    String[] columns = {
      "PKTABLE_NAME",
      "PKCOLUMN_NAME",
      "FKTABLE_NAME",
      "FKCOLUMN_NAME",
      "KEY_SEQ",
      "DELETE_RULE",
      "FK_NAME",
      "PK_NAME"
    };
    String key =
        "customer|id|purchase|customer_id|1|"
            + DatabaseMetaData.importedKeyCascade
            + "|purchase_customer|customer_pkey";
    assertThat(ask(m -> m.getImportedKeys(null, SCHEMA, "purchase"), columns)).containsExactly(key);
    assertThat(ask(m -> m.getExportedKeys(null, SCHEMA, "customer"), columns)).containsExactly(key);
    assertThat(
            ask(
                m ->
                    m.getBestRowIdentifier(
                        null, SCHEMA, "customer", DatabaseMetaData.bestRowSession, false),
                "COLUMN_NAME",
                "TYPE_NAME"))
        .containsExactly("id|int8");
  }

  @Test
  void indexesWithTheirColumns() throws Exception {
    assertThat(
            ask(
                m -> m.getIndexInfo(null, SCHEMA, "purchase", false, false),
                "INDEX_NAME",
                "NON_UNIQUE",
                "ORDINAL_POSITION",
                "COLUMN_NAME",
                "ASC_OR_DESC"))
        .containsExactlyInAnyOrder(
            "purchase_pk|f|1|customer_id|A",
            "purchase_pk|f|2|number|A",
            "purchase_at|t|1|at|D",
            "purchase_note|t|1|lower(note)|A");
  }

  @Test
  void typesThatUsersMade() throws Exception {
    assertThat(ask(m -> m.getUDTs(null, SCHEMA, "none%", null), "TYPE_NAME")).isEmpty();
    try (Connection connection = CLUSTER.connect(SCHEMA, "");
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("select 'gold'::rank, array['gold']::rank[]")) {
      row.next();
      assertThat(row.getString(1)).isEqualTo("gold");
      assertThat((Object[]) row.getArray(2).getArray()).containsExactly("gold");
      assertThat(row.getMetaData().getColumnTypeName(1)).isEqualTo("rank");
    }
  }

  @Test
  void theDatabaseItself() throws Exception {
    assertThat(ask(DatabaseMetaData::getCatalogs, "TABLE_CAT"))
        .contains("halcyon", CLUSTER.database());
    assertThat(ask(DatabaseMetaData::getSchemas, "TABLE_SCHEM"))
        .contains("information_schema", "pg_catalog", "public", SCHEMA);
    assertThat(ask(DatabaseMetaData::getTypeInfo, "TYPE_NAME"))
        .contains("int4", "text", "numeric", "jsonb", "uuid", "timestamptz", "serial");
    assertThat(ask(m -> m.getFunctions(null, null, "no_such_function"), "FUNCTION_NAME")).isEmpty();
    assertThat(ask(m -> m.getProcedures(null, SCHEMA, "%"), "PROCEDURE_NAME")).isEmpty();
    try (Connection connection = CLUSTER.connect(SCHEMA, "")) {
      DatabaseMetaData metadata = connection.getMetaData();
      assertThat(metadata.getDatabaseProductName()).isEqualTo("PostgreSQL");
      assertThat(metadata.getDatabaseMajorVersion()).isEqualTo(15);
      assertThat(metadata.getUserName()).isEqualTo("halcyon");
    }
  }

  @Test
  void resultsAreUpdated() throws Exception {
    try (Connection connection = CLUSTER.connect(SCHEMA, "");
        Statement statement =
            connection.createStatement(
                ResultSet.TYPE_SCROLL_INSENSITIVE, ResultSet.CONCUR_UPDATABLE)) {
      statement.execute("insert into customer (email, balance) values ('a@x.org', 1)");
      try (ResultSet row = statement.executeQuery("select id, email, balance from customer")) {
        row.next();
        row.updateString("email", "b@x.org");
        row.updateRow();
      }
      assertThat(rows(statement.executeQuery("select email from customer"), "email"))
          .containsExactly("b@x.org");
      statement.execute("delete from customer");
    }
  }

  @Test
  void resultsAndParametersKnowTheirTypes() throws Exception {
    try (Connection connection = CLUSTER.connect(SCHEMA, "");
        var query =
            connection.prepareStatement(
                "select c.id, c.email as mail, count(*) over () as n from customer c"
                    + " where c.balance > ? and c.email = ?")) {
      var columns = query.getMetaData();
      assertThat(columns.getColumnCount()).isEqualTo(3);
      assertThat(columns.getColumnName(2)).isEqualTo("mail");
      assertThat(columns.getColumnTypeName(1)).isEqualTo("bigserial");
      assertThat(columns.getPrecision(2)).isEqualTo(80);
      assertThat(columns.getTableName(1)).isEqualTo("customer");
      PGResultSetMetaData origins = columns.unwrap(PGResultSetMetaData.class);
      assertThat(origins.getBaseTableName(1)).isEqualTo("customer");
      assertThat(origins.getBaseColumnName(2)).isEqualTo("email");
      assertThat(origins.getBaseTableName(3)).isEmpty();
      assertThat(columns.isAutoIncrement(1)).isTrue();
      assertThat(query.getParameterMetaData().getParameterTypeName(1)).isEqualTo("numeric");
      assertThat(query.getParameterMetaData().getParameterCount()).isEqualTo(2);
    }
  }
}
