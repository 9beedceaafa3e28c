package io.halcyon.sql.engine.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.prepare.PreparedStatement;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.statement.EngineSession;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.storage.TransactionOptions;
import io.halcyon.sql.storage.TransactionOptions.Scope;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What statements need not ask the storage, or bind, again.
class RequestsTest {
  private static final SessionContext CONTEXT = EngineRunner.CONTEXT;

  private final EngineRunner runner = new EngineRunner();
  private final EngineSession session = runner.session;

  private Prepared prepare(String sql) {
    return session.prepare(Parser.parse(sql).getFirst(), List.of(), CONTEXT);
  }

  private int requests(Runnable work) {
    int before = runner.storage.requests.get();
    work.run();
    return runner.storage.requests.get() - before;
  }

  private static List<@Nullable Object[]> ids(int from, int to) {
    return IntStream.range(from, to).<@Nullable Object[]>mapToObj(id -> new Object[] {id}).toList();
  }

  @Test
  void aSeriesOfInsertsAsksOnce() {
    runner.run("create table t (id int primary key)");
    session.transactions().begin(TransactionOptions.of(TransactionMode.DEFAULT, Scope.EXPLICIT));
    Prepared insert = prepare("insert into t values ($1)");
    session.execute(insert, new Object[] {0}, CONTEXT).close();

    assertThat(
            requests(
                () -> assertThat(session.executeEach(insert, ids(1, 101), CONTEXT)).hasSize(100)))
        .isOne();
    assertThat(session.executeEach(insert, ids(100, 110), CONTEXT)).as("one is there").isEmpty();

    session.transactions().commit(() -> CONTEXT);
    assertThat(runner.run("select count(*) from t")).containsExactly("101");
  }

  @Test
  void ofTheNextCatalogOnlyWhatHasChangedIsRead() {
    runner.run("create type mood as enum ('sad')");
    runner.run("create table parent (id int primary key, m mood)");
    CatalogSnapshot known = runner.storage.readSnapshot(CatalogStore::load);
    for (String change :
        List.of(
            "create table child (parent int references parent)",
            "alter type mood add value 'glad'",
            "create role clerk",
            "grant select on parent to clerk",
            "create view v as table child",
            "drop table parent cascade",
            "drop view v")) {
      runner.run(change);
      CatalogSnapshot before = known;
      known =
          runner.storage.readSnapshot(
              transaction -> CatalogStore.load(runner.storage, withoutScans(transaction), before));

      CatalogSnapshot whole = runner.storage.readSnapshot(CatalogStore::load);
      assertThat(known.version()).isEqualTo(whole.version());
      assertThat(known.all()).containsExactlyElementsOf(whole.all());
    }
  }

  /// Returns a transaction that reads single keys only.
  private static StorageTransaction withoutScans(StorageTransaction inner) {
    return (StorageTransaction)
        Proxy.newProxyInstance(
            StorageTransaction.class.getClassLoader(),
            new Class<?>[] {StorageTransaction.class},
            (_, method, arguments) -> {
              assertThat(method.getName()).isIn("getValidated", "peek");
              return method.invoke(inner, arguments);
            });
  }

  @Test
  void aKeyThatIsDrawnAtRandomIsNotLookedFor() {
    runner.run("create table log (line text)");
    session.transactions().begin(TransactionOptions.of(TransactionMode.DEFAULT, Scope.EXPLICIT));
    Prepared insert = prepare("insert into log values ('a')");
    Runnable run = () -> session.execute(insert, new Object[0], CONTEXT).close();

    run.run();
    assertThat(requests(run)).isZero();

    session.transactions().commit(() -> CONTEXT);
    assertThat(runner.run("select count(*) from log")).containsExactly("2");
  }

  @Test
  void aPreparedStatementIsBoundOnceAfterAChangeOfTheCatalog() {
    runner.run("create table t (id int primary key)");
    CachedStatement query = (CachedStatement) prepare("select * from t");
    runner.run("alter table t add n int");
    session.transactions().begin(TransactionOptions.of(TransactionMode.DEFAULT, Scope.EXPLICIT));

    session.execute(query, new Object[0], CONTEXT).close();
    PreparedStatement bound = query.latest();
    session.execute(query, new Object[0], CONTEXT).close();

    assertThat(query.latest()).isSameAs(bound);
    assertThat(bound.columns()).hasSize(2);
    assertThat(query.columns()).as("what its client was told").hasSize(1);
  }
}
