package io.halcyon.sql.engine.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.testing.ChildJvm;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.store.CatalogEdit;
import io.halcyon.sql.catalog.store.CatalogSize;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.error.SqlError;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// One tenant fills the catalog. The capacity follows the heap, so this runs in a JVM of its own.
@Tag("slow")
public class FullCatalogTest {
  private static final long CAPACITY = CatalogSize.OF_HEAP.capacity();
  // Each engine has its own copy of the catalog, so there are few and the texts are large.
  private static final String TEXT = "x".repeat(100_000);

  private final EngineRunner admin = new EngineRunner();

  @Test
  void othersAndTheSuperuserCanStillAct() throws Exception {
    ChildJvm.Result result =
        ChildJvm.of(FullCatalogTest.class)
            .options("-Xmx192m", "-XX:+ExitOnOutOfMemoryError", "-XX:TieredStopAtLevel=1")
            .run(Duration.ofMinutes(5));

    assertThat(result.exitCode()).as(result.output()).isZero();
  }

  public static void main(String[] args) {
    new FullCatalogTest().run();
  }

  private void run() {
    theTablesOfOneDatabaseFitDecoded();
    for (String name : List.of("hog", "small")) {
      admin.run("create user %s createdb".formatted(name));
      admin.run("create database %s owner %s".formatted(name, name));
    }
    EngineRunner hog = admin.in("hog").as("hog");
    hog.block(
        "create table t (id int primary key, a int)",
        "create table u (id int primary key)",
        "grant select on t to small");
    oneTransactionAddsOnlyAPart(hog);
    fill(hog);
    removalsWork(hog);
    othersCanCreate();
    anOversizedCatalogOpensAndShrinks();
  }

  private static String function(int number) {
    return "create function f%d() returns text language sql as $$select '%s'$$"
        .formatted(number, TEXT);
  }

  private static SqlError refused(Runnable work) {
    SqlError error = catchThrowableOfType(SqlError.class, work::run);
    assertThat(error).isNotNull();
    assertThat(error.sqlState()).as(error.message()).isEqualTo(SqlState.PROGRAM_LIMIT_EXCEEDED);
    return error;
  }

  private static SqlError repeatUntilRefused(EngineRunner sql, IntFunction<String> statement) {
    return refused(() -> {
      for (int i = 0; ; i++) {
        sql.run(statement.apply(i));
      }
    });
  }

  /// Columns with short names take far more decoded than packed.
  private void theTablesOfOneDatabaseFitDecoded() {
    admin.run("create database wide");
    EngineRunner wide = admin.in("wide");
    String columns =
        IntStream.range(0, 1_500).mapToObj("c%d int"::formatted).collect(Collectors.joining(","));

    SqlError error = repeatUntilRefused(wide, i -> "create table t%d (%s)".formatted(i, columns));

    assertThat(error.detail()).contains("the tables of database \"wide\"");
    assertThat(wide.run("select count(*) > 50 from pg_tables where schemaname = 'public'"))
        .containsExactly("t");
    wide.run("create view other as select 1");
    admin.run("drop database wide");
  }

  private static void oneTransactionAddsOnlyAPart(EngineRunner hog) {
    String[] statements = new String[(int) (CAPACITY * 0.6 / TEXT.length())];
    Arrays.setAll(statements, FullCatalogTest::function);

    assertThat(refused(() -> hog.block(statements)).detail()).contains("The transaction would add");
  }

  private void fill(EngineRunner hog) {
    EngineRunner other = hog.searching("public");
    // Each fits alone, but the one that commits last no longer does.
    SqlError[] first = new SqlError[1];
    SqlError atCommit =
        refused(() ->
            hog.block(
                () -> first[0] = repeatUntilRefused(other, FullCatalogTest::function),
                function(1_000_000),
                "meanwhile"));

    assertThat(List.of(first[0], atCommit))
        .allSatisfy(error -> {
          assertThat(error.message()).isEqualTo("the catalog would be too large");
          assertThat(error.detail()).contains("database \"hog\" would hold");
        });
    CatalogSnapshot catalog = hog.engine.catalog();
    assertThat(catalog.usage().bytesOf(catalog.requireDatabase("hog").id()))
        .isBetween((long) (CAPACITY * 0.88), (long) (CAPACITY * 0.9));
    refused(() -> hog.run("comment on table t is '%s'".formatted(TEXT + TEXT)));
    refused(() -> hog.run("alter database hog set app.note = '%s'".formatted(TEXT + TEXT)));
    repeatUntilRefused(hog, i -> "create table filler%d (a int default %d)".formatted(i, i));
  }

  private void removalsWork(EngineRunner hog) {
    hog.run("revoke all on all functions in schema public from hog");
    hog.run("alter default privileges revoke execute on functions from public");
    hog.run("alter table u drop constraint u_pkey");
    refused(() -> hog.run("grant update (a) on t to small"));
    hog.run("revoke select on t from small");
    hog.run("alter table t drop a");
    hog.run("truncate t");
    hog.run("drop table u");
  }

  private void othersCanCreate() {
    EngineRunner small = admin.in("small").as("small");
    small.run("create table t (id serial primary key)");
    small.run("create database another");
    SqlError error = repeatUntilRefused(small, FullCatalogTest::function);
    assertThat(error.detail()).contains("database \"small\" would hold", "by database \"hog\"");
    small.run("alter role small set app.note = 'short'");
  }

  /// As if a router with a larger heap had stored it.
  private void anOversizedCatalogOpensAndShrinks() {
    admin.storage.update(transaction -> {
      CatalogEdit edit = new CatalogEdit(admin.engine.catalog());
      int database = edit.snapshot().requireDatabase("another").id();
      int count = (int) (CAPACITY / 5 / TEXT.length());
      int first = CatalogStore.allocateIds(transaction, count);
      for (int id = first; id < first + count; id++) {
        edit.put(new SchemaDescriptor(id, database, "s" + id, TEXT));
      }
      edit.write(transaction, admin.storage.clusterVersion(), _ -> false);
    });
    EngineRunner restarted = new EngineRunner(admin.storage);
    assertThat(restarted.engine.catalog().usage().totalBytes()).isGreaterThan(CAPACITY);

    refused(() -> restarted.run("create table t ()"));
    restarted.run("create user newcomer password 'secret'");
    restarted.run("create database newcomer owner newcomer");
    restarted.run("alter role hog connection limit 1");
    restarted.run("alter database hog set statement_timeout = '1s'");
    restarted.run("drop database hog");
    restarted.run("create table t ()");
  }
}
