package io.halcyon.cluster.sql.costs;

import static io.halcyon.testkit.Jdbc.failsWith;
import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.Costs;
import io.halcyon.cluster.TestCluster;
import io.halcyon.cluster.TestRouter;
import io.halcyon.core.testing.Eventually;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/// Cached tables cost a reader no request, and show what plain tables would. The reader and the
/// writer use different routers.
@Timeout(600)
@Tag("slow")
class CachedTablesTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String PRICE = "select price from item where id = 1";
  private static final List<String> LEVELS =
      List.of("read committed", "repeatable read", "serializable");

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(2);

  private static TestRouter second;
  private static Costs costs;
  private static int schemas;

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private Connection reader;
  private Connection writer;

  @BeforeAll
  static void start() throws Exception {
    second = CLUSTER.addRouter();
    costs = CLUSTER.costs();
  }

  @BeforeEach
  void open() throws Exception {
    reader = CLUSTER.connect();
    writer = second.connect();
    String schema = "s" + ++schemas;
    run(reader, "set search_path = " + schema);
    run(writer, "set search_path = " + schema);
    run(
        reader,
        """
        create schema %s;
        create table item (id int primary key, code text unique, price int) with (cached = on);
        create table line (id int primary key, item int references item,
          code text references item (code));
        create table plain (id int primary key, price int);
        insert into item select g, 'c' || g, 10 from generate_series(1, 3) g;
        insert into plain values (1, 10)
        """
            .formatted(schema));
    isCached(PRICE, "10");
  }

  @AfterEach
  void close() throws SQLException {
    reader.close();
    writer.close();
    threads.close();
  }

  /// The rows must be right at once, and again when they come from the cache.
  private void isCached(String query, String... expected) throws Exception {
    Costs.Work read = () -> assertThat(rows(reader, query)).as(query).containsExactly(expected);
    read.run();
    takes(0, read);
  }

  private void takes(int requests, Costs.Work work) throws Exception {
    awaitCache();
    assertThat(costs.measure(work).calls()).hasSize(requests);
  }

  /// The router loads the table in the background, once it has a catalog lease.
  private static void awaitCache() throws Exception {
    try (Connection probe = CLUSTER.connect()) {
      String query = "select from s%d.item where id = 1".formatted(schemas);
      Eventually.holds(
          "the loaded table",
          PATIENCE,
          () -> costs.measure(() -> run(probe, query)).requests() == 0);
    }
  }

  private void takes(int requests, String level, String... statements) throws Exception {
    takes(
        requests,
        () -> {
          run(reader, "begin isolation level " + level);
          run(reader, statements);
          run(reader, "rollback");
        });
  }

  private Future<?> inBackground(Connection connection, String statement) {
    return threads.submit(() -> {
      run(connection, statement);
      return true;
    });
  }

  /// The reader's router has lost its lease to the writer, so the writer is about to wait.
  private void awaitFence() throws Exception {
    try (Connection probe = CLUSTER.connect()) {
      String query = "select * from s%d.item".formatted(schemas);
      Eventually.holds(
          "a fence", PATIENCE, () -> costs.measureNow(() -> run(probe, query)).requests() > 0);
    }
  }

  @Test
  void readsTakeNoRequest() throws Exception {
    run(
        reader,
        """
        alter table item add note text;
        insert into item select g, 'c' || g, g from generate_series(4, 5000) g;
        update item set note = (select string_agg(md5(g::text), '') from generate_series(1, 40000) g)
          where id = 2
        """);

    isCached("select count(*), sum(price) from item", "5000|12502524");
    isCached("select id from item where code in ('c7', 'c9', 'none') order by id", "7", "9");
    isCached("select id from item where id < 4000 order by id desc limit 2", "3999", "3998");
    isCached("select price from item where id = 0");
    isCached("select length(note) from item where id = 2", "1280000");
    isCached("select count(*) from item a join item b on a.id = b.price", "5000");
    takes(0, "read committed", PRICE, "select count(*) from item");
    // The first read of such a transaction takes its snapshot.
    takes(1, "repeatable read", PRICE, PRICE, "select * from item where code = 'c9'");
    takes(1, "serializable", PRICE, PRICE, "select * from item where code = 'c9'");
    takes(1, () -> run(reader, "select * from item join plain using (id) where id = 1"));
  }

  @Test
  void aForeignKeyCheckTakesNoRequest() throws Exception {
    for (String level : LEVELS) {
      // The request locks the new key.
      takes(1, level, "insert into line values (1, null, null)");
      takes(1, level, "insert into line values (1, 2, 'c3')");
    }
    failsWith("23503", () -> run(reader, "insert into line values (1, 4, null)"));
    failsWith("23503", () -> run(reader, "insert into line values (1, null, 'c4')"));
  }

  @Test
  void everyKindOfWriteIsSeenAtOnce() throws Exception {
    run(
        writer,
        """
        alter table item add maker int references plain on delete cascade;
        create function reprice() returns trigger language plpgsql as
          $$ begin update item set price = new.price where id = 1; return new; end $$;
        create trigger reprice before update on plain for each row execute function reprice()
        """);
    String all = "select string_agg(id || ':' || price, ' ' order by id) from item";
    isCached(all, "1:10 2:10 3:10");

    run(writer, "update item set price = 11, maker = 1 where id = 2");
    isCached(all, "1:10 2:11 3:10");
    run(writer, "update plain set price = 12");
    isCached(all, "1:12 2:11 3:10");
    run(writer, "delete from plain");
    isCached(all, "1:12 3:10");
    var _ =
        writer
            .unwrap(PGConnection.class)
            .getCopyAPI()
            .copyIn("copy item (id, price) from stdin", new StringReader("4\t13\n"));
    isCached(all, "1:12 3:10 4:13");
    run(writer, "alter table item alter price type bigint using price + 1, drop maker");
    isCached(all, "1:13 3:11 4:14");
    run(writer, "truncate item cascade; insert into item values (5, 'c5', 15)");
    isCached(all, "5:15");
    run(reader, "insert into item values (6, 'c6', 16)");
    isCached(all, "5:15 6:16");
    run(writer, "alter table item reset (cached)", "delete from item where id = 5");
    assertThat(rows(reader, all)).containsExactly("6:16");
  }

  @Test
  void aTransactionSeesItsOwnWritesAndOthersDoNot() throws Exception {
    run(reader, "begin", PRICE, "savepoint s", "update item set price = 11");
    assertThat(rows(reader, PRICE)).containsExactly("11");
    assertThat(rows(writer, PRICE)).containsExactly("10");
    run(reader, "rollback to s");
    assertThat(rows(reader, PRICE)).containsExactly("10");
    run(reader, "update item set price = 12", "rollback");

    isCached(PRICE, "10");
  }

  @ParameterizedTest
  @ValueSource(strings = {"read committed", "repeatable read", "serializable"})
  void anOpenReaderDoesNotBlockTheWriterAndKeepsItsIsolation(String level) throws Exception {
    run(reader, "begin isolation level " + level, PRICE, PRICE);

    run(writer, "update item set price = 11; update plain set price = 11");

    String seen = level.equals("read committed") ? "11" : "10";
    assertThat(rows(reader, PRICE)).containsExactly(seen);
    assertThat(rows(reader, "select price from plain")).containsExactly(seen);
    run(reader, "commit");
    isCached(PRICE, "11");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "insert into line (id, item) values (1, 1)",
        "update item set price = 12 where id = 1"
      })
  void aWriteAtReadCommittedOutlivesTheCachedRowsOfEarlierStatements(String write)
      throws Exception {
    takes(
        0,
        () -> {
          run(reader, "rollback; begin isolation level read committed");
          assertThat(rows(reader, PRICE)).containsExactly("10");
        });
    run(writer, "update item set price = 11 where id = 2");

    run(reader, write);

    assertThat(rows(reader, "select price from item where id = 2")).containsExactly("11");
    run(reader, "commit");
  }

  @Test
  void aStatementThatReadsTheCacheFirstSeesOneSnapshot() throws Exception {
    String prices =
        """
        select count(distinct price) from (select price from item
          union all select length(pg_advisory_xact_lock(1)::text) + null union all select price from plain) p
        """;
    run(reader, "begin isolation level read committed");
    List<String> seen = pausedForAWrite(prices);

    assertThat(seen).containsExactly("1");
  }

  @Test
  void aStatementAtReadCommittedThatBeganInTheCacheWritesItsRows() throws Exception {
    run(reader, "set default_transaction_isolation = 'read committed'");
    run(
        writer,
        "create function slow(n int) returns int language plpgsql as $$ begin perform pg_advisory_xact_lock(1); return n; end $$");
    isCached(PRICE, "10");
    run(reader, "begin");
    var _ =
        pausedForAWrite(
            "insert into plain select id, slow(price) from item where id = 2 returning id");
    run(reader, "commit");
    assertThat(rows(reader, "select price from plain where id = 2")).containsExactly("10");
  }

  /// Returns the rows of a statement that begins in the cache, and waits for advisory lock 1 while
  /// all prices change.
  private List<String> pausedForAWrite(String statement) throws Exception {
    run(writer, "select pg_advisory_lock(1)");
    awaitCache();
    int pid = reader.unwrap(PGConnection.class).getBackendPID();
    Future<List<String>> rows = threads.submit(() -> rows(reader, statement));
    CLUSTER.router().awaitBlocked(pid);
    run(writer, "update item set price = 11; update plain set price = 11 where id = 1");
    run(writer, "select pg_advisory_unlock(1)");
    return rows.get();
  }

  /// The rows of the first part have been sent when the second begins, so nothing can be retried.
  @ParameterizedTest
  @ValueSource(strings = {"select 1", "begin isolation level read committed"})
  void aQueryThatBeganInTheCacheKeepsItsSnapshot(String begin) throws Exception {
    String query =
        """
        select price, repeat('x', 500) from item, generate_series(1, 3000) where id = 1
          union all select 10, pg_advisory_xact_lock(1)::text union all select price, '' from plain
        """;
    run(reader, begin);
    assertThat(pausedForAWrite(query).stream().map(row -> row.substring(0, 2)).distinct())
        .containsExactly("10");
  }

  @Test
  void aWriteDoesNotBlockATableThatOnlySharesAChild() throws Exception {
    run(writer, "alter table line add plain int references plain on delete cascade");
    run(writer, "begin", "update item set price = 11");

    run(reader, "set lock_timeout = '2s'", "update plain set price = 12", "delete from plain");

    assertThat(rows(reader, "select * from plain")).isEmpty();
  }

  @Test
  void aChildThatATriggerInsertsAtReadCommittedOutlivesAWrite() throws Exception {
    run(
        writer,
        """
        create function copy() returns trigger language plpgsql as
          $$ begin insert into line values (new.id, 2, null); return new; end $$;
        create trigger copy before insert on plain for each row execute function copy()
        """);
    isCached(PRICE, "10");
    run(reader, "begin isolation level read committed", "insert into plain values (2, 0)");
    Future<?> write = inBackground(writer, "update item set price = 11");
    awaitFence();
    Eventually.holds("the write's end or its wait", PATIENCE, () -> write.isDone() || isWaiting());

    run(reader, "commit");

    write.get();
    assertThat(rows(reader, "select item from line")).containsExactly("2");
  }

  private boolean isWaiting() throws SQLException {
    try (Connection probe = CLUSTER.connect()) {
      return !rows(
              probe, "select 1 from pg_stat_activity where cardinality(pg_blocking_pids(pid)) > 0")
          .isEmpty();
    }
  }

  @Test
  void aChildIsInsertedAtASnapshotFromBeforeAWrite() throws Exception {
    run(reader, "begin isolation level repeatable read", PRICE, PRICE);
    run(writer, "update item set price = 11 where id = 1", "delete from item where id = 3");

    run(reader, "insert into line values (1, 2, null)", "savepoint s");

    failsWith("40001", () -> run(reader, "insert into line values (2, 3, null)"));
    run(reader, "rollback to s", "commit");
    assertThat(rows(reader, "select item from line")).containsExactly("2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"read committed", "repeatable read"})
  void aWriteEndsWithItsSavepoint(String level) throws Exception {
    run(writer, "begin isolation level " + level, "update plain set price = 1", "savepoint s");
    run(writer, "update item set price = 11 where id = 1", "rollback to s");

    run(reader, "set lock_timeout = '10s'", "insert into line values (1, 2, null)");
    run(reader, "update item set price = 12 where id = 1");

    run(writer, "commit");
    isCached(PRICE, "12");
  }

  @Test
  void aWriteAfterARollbackToASavepointIsSeen() throws Exception {
    run(writer, "begin", "savepoint s", "update item set price = 11", "rollback to s");
    isCached(PRICE, "10");

    run(writer, "update item set price = 12", "savepoint t", "update item set price = 13");
    run(writer, "rollback to t", "commit");

    isCached(PRICE, "12");
  }

  @Test
  void aLockingClauseOnAnotherTableDoesNotBlockAWrite() throws Exception {
    run(
        reader,
        "begin isolation level read committed",
        "select from plain join item using (id) for update of plain");

    run(writer, "set lock_timeout = '10s'", "update item set price = 11");

    assertThat(rows(reader, PRICE)).containsExactly("11");
  }

  @Test
  void aSerializableReadFromTheCacheIsValidated() throws Exception {
    run(reader, "begin isolation level serializable", "select from line", PRICE);
    run(
        writer,
        "begin isolation level serializable",
        "select from plain",
        "update item set price = 11",
        "commit");

    failsWith("40001", () -> run(reader, "update plain set price = 0", "commit"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"read committed", "repeatable read", "serializable"})
  void aDeleteWaitsForTheChildThatWasCheckedInTheCache(String level) throws Exception {
    run(reader, "begin isolation level " + level, "insert into line values (1, 2, null)");
    run(writer, "set default_transaction_isolation = 'read committed'");
    Future<?> delete =
        threads.submit(
            () -> failsWith("23503", () -> run(writer, "delete from item where id = 2")));
    awaitFence();

    run(reader, "commit");

    delete.get();
    isCached("select count(*) from item", "3");
  }

  @Test
  void aParentThatIsLockedForUpdateGetsNoChild() throws Exception {
    run(writer, "begin", "select from item where id = 2 for update");

    run(reader, "set lock_timeout = '50ms'");
    failsWith("55P03", () -> run(reader, "insert into line values (1, 2, null)"));
    assertThat(rows(reader, PRICE)).containsExactly("10");
  }

  @Test
  void writersAtReadCommittedWaitForEachOther() throws Exception {
    String raise = "update item set price = price + 1 where id = 1";
    run(writer, "begin isolation level read committed", raise);
    run(reader, "begin isolation level read committed");
    Future<?> later = inBackground(reader, raise);

    run(writer, "commit");
    later.get();
    run(reader, "commit");

    isCached(PRICE, "12");
  }

  @Test
  void policiesAndPrivilegesApplyToCachedRows() throws Exception {
    run(
        writer,
        """
        create role clerk;
        grant usage on schema s%d to clerk;
        grant select on item to clerk;
        alter table item enable row level security;
        create policy odd on item using (id %% 2 = 1)
        """
            .formatted(schemas));
    run(reader, "set role clerk");
    isCached("select id from item order by id", "1", "3");
    failsWith("42501", () -> run(reader, "alter table item reset (cached)"));
    failsWith("42501", () -> run(reader, "update item set price = 0"));

    run(writer, "revoke select on item from clerk");

    failsWith("42501", () -> run(reader, PRICE));
  }
}
