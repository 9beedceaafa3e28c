package io.halcyon.clients.jooq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.jooq.impl.DSL.constraint;
import static org.jooq.impl.DSL.count;
import static org.jooq.impl.DSL.field;
import static org.jooq.impl.DSL.multiset;
import static org.jooq.impl.DSL.name;
import static org.jooq.impl.DSL.rowNumber;
import static org.jooq.impl.DSL.select;
import static org.jooq.impl.DSL.sum;
import static org.jooq.impl.DSL.table;
import static org.jooq.impl.DSL.using;

import io.halcyon.clients.ClusterOfSuites;
import io.halcyon.clients.Covered;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.SQLException;
import org.jooq.Constants;
import org.jooq.DSLContext;
import org.jooq.Field;
import org.jooq.JSONB;
import org.jooq.Record;
import org.jooq.SQLDialect;
import org.jooq.Table;
import org.jooq.exception.DataAccessException;
import org.jooq.exception.IntegrityConstraintViolationException;
import org.jooq.impl.SQLDataType;
import org.jooq.meta.Definition;
import org.jooq.meta.TableDefinition;
import org.jooq.meta.jaxb.SchemaMappingType;
import org.jooq.meta.postgres.PostgresDatabase;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("release")
class JooqIT {
  @RegisterExtension static final ClusterOfSuites CLUSTER = new ClusterOfSuites();

  private static final String SCHEMA = "jooq_suite";
  private static final Table<Record> BOOK = table(name("book"));
  private static final Table<Record> AUTHOR = table(name("author"));
  private static final Field<Integer> ID = field(name("author", "id"), Integer.class);
  private static final Field<String> NAME = field(name("author", "name"), String.class);
  private static final Field<String> TITLE = field(name("book", "title"), String.class);
  private static final Field<Integer> AUTHOR_ID = field(name("book", "author_id"), Integer.class);
  private static final Field<BigDecimal> PRICE = field(name("book", "price"), BigDecimal.class);

  private final Connection connection = connect();
  private final DSLContext sql = using(connection, SQLDialect.POSTGRES);

  private static Connection connect() {
    try {
      CLUSTER.freshSchema(SCHEMA);
      return CLUSTER.connect(SCHEMA, "");
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  @BeforeEach
  void createTables() {
    sql.createTable(AUTHOR)
        .column("id", SQLDataType.INTEGER.generatedByDefaultAsIdentity())
        .column("name", SQLDataType.VARCHAR(40).notNull())
        .constraints(constraint("author_pk").primaryKey("id"), constraint().unique("name"))
        .execute();
    sql.createTable(BOOK)
        .column("title", SQLDataType.VARCHAR(80))
        .column("author_id", SQLDataType.INTEGER.notNull())
        .column("price", SQLDataType.NUMERIC(8, 2).defaultValue(BigDecimal.ZERO))
        .column("detail", SQLDataType.JSONB)
        .constraints(
            constraint("book_pk").primaryKey("author_id", "title"),
            constraint("book_author").foreignKey("author_id").references("author", "id"))
        .execute();
    sql.insertInto(AUTHOR, field("name")).values("Ada").values("Bob").execute();
    sql.insertInto(BOOK, field("title"), field("author_id"), field("price"), field("detail"))
        .values("One", 1, new BigDecimal("10.50"), JSONB.valueOf("{\"pages\": 3}"))
        .values("Two", 1, BigDecimal.TEN, null)
        .values("Three", 2, BigDecimal.ONE, null)
        .execute();
  }

  @AfterEach
  void close() throws SQLException {
    connection.close();
  }

  @AfterAll
  static void say() {
    Covered.say(
        "jOOQ " + Constants.VERSION,
        "DDL, joins, windows, multiset, upsert, batches, transactions, meta, the generator's model");
  }

  @Test
  void queriesInTheDsl() {
    assertThat(
            sql.select(NAME, count(), sum(PRICE))
                .from(AUTHOR)
                .join(BOOK)
                .on(AUTHOR_ID.eq(ID))
                .groupBy(ID, NAME)
                .orderBy(NAME)
                .fetch()
                .format())
        .contains("|Ada |    2|20.50|", "|Bob |    1| 1.00|");
    assertThat(
            sql.select(TITLE, rowNumber().over().partitionBy(AUTHOR_ID).orderBy(PRICE.desc()))
                .from(BOOK)
                .orderBy(PRICE.desc())
                .limit(2)
                .offset(1)
                .fetch(TITLE))
        .containsExactly("Two", "Three");
    var nested =
        sql.select(NAME, multiset(select(TITLE).from(BOOK).where(AUTHOR_ID.eq(ID)).orderBy(TITLE)))
            .from(AUTHOR)
            .orderBy(NAME)
            .fetch();
    assertThat(nested.getFirst().value2().getValues(TITLE)).containsExactly("One", "Two");
  }

  @Test
  void changesReturnWhatTheyMade() {
    Integer id =
        sql.insertInto(AUTHOR, field("name"))
            .values("Eve")
            .returningResult(field("id", Integer.class))
            .fetchOneInto(Integer.class);
    assertThat(id).isEqualTo(3);
    assertThat(
            sql.insertInto(AUTHOR, field("id"), field("name"))
                .values(3, "Eva")
                .onConflict(field("id"))
                .doUpdate()
                .set(field("name", String.class), "Eva")
                .execute())
        .isOne();
    assertThatThrownBy(() -> sql.insertInto(AUTHOR, field("name")).values("Ada").execute())
        .isInstanceOf(IntegrityConstraintViolationException.class);
    assertThatThrownBy(() ->
            sql.transaction(inner -> {
              inner.dsl().deleteFrom(BOOK).execute();
              inner.dsl().fetch("select * from nothing");
            }))
        .isInstanceOf(DataAccessException.class);
    assertThat(sql.fetchCount(BOOK)).isEqualTo(3);
  }

  @Test
  void metaKnowsTablesAndKeys() {
    Table<?> book =
        sql.meta().filterSchemas(s -> s.getName().equals(SCHEMA)).getTables("book").getFirst();
    assertThat(book.fields())
        .extracting(Field::getName)
        .containsExactly("title", "author_id", "price", "detail");
    assertThat(book.getPrimaryKey()).isNotNull();
    assertThat(book.getReferences()).hasSize(1);
    assertThat(book.getReferences().getFirst().getKey().getTable().getName()).isEqualTo("author");
  }

  @Test
  void theGeneratorReadsTheSchema() {
    sql.execute("create type mood as enum ('sad', 'glad')");
    sql.execute("create view cheap as select * from book where price < 5");
    try (PostgresDatabase database = new PostgresDatabase()) {
      database.setConnection(connection);
      database.setConfiguredSchemata(
          java.util.List.of(new SchemaMappingType().withInputSchema(SCHEMA)));
      database.setIncludes(new String[] {".*"});
      database.setExcludes(new String[0]);
      assertThat(database.getTables(database.getSchemata().getFirst()))
          .extracting(Definition::getName)
          .contains("author", "book", "cheap");
      TableDefinition book = database.getTable(database.getSchemata().getFirst(), "book");
      assertThat(book.getPrimaryKey().getKeyColumns()).hasSize(2);
      assertThat(book.getForeignKeys()).hasSize(1);
      assertThat(database.getEnums(database.getSchemata().getFirst()))
          .singleElement()
          .satisfies(mood -> assertThat(mood.getLiterals()).containsExactly("sad", "glad"));
    }
  }
}
