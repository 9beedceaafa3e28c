package io.halcyon.sql.engine.schemachange;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogVersionGate;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.store.AffectedTables;
import io.halcyon.sql.catalog.store.CatalogEdit;
import io.halcyon.sql.catalog.store.CatalogIndex;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.catalog.store.ChangeLog;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.ddl.DdlExecutor;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import io.halcyon.sql.engine.session.DistributedEngineSession;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The incremental checks and refreshes of the catalog agree with {@link FullScans} and with a full
/// load.
class IncrementalCatalogPropertyTest {
  private final EngineRunner admin = new EngineRunner();
  private final InMemoryStorage storage = admin.storage;

  private static boolean succeeds(Runnable statement) {
    try {
      statement.run();
      return true;
    } catch (SqlError e) {
      assertThat(e.sqlState()).doesNotStartWith("XX");
      return false;
    }
  }

  @SeededTest(runs = 4)
  void checksFindWhatFullScansFind(RandomGenerator random) {
    RandomDdl.SETUP.forEach(admin::run);
    EngineRunner user = admin.as("r0");
    for (int i = 0; i < 250; i++) {
      String sql = RandomDdl.next(random);
      CatalogSnapshot before = admin.engine.catalog();
      boolean plain = random.nextInt(4) == 0;
      if (!succeeds(() -> (plain ? user : admin).run(sql))) {
        continue;
      }
      CatalogSnapshot after = admin.engine.catalog();

      assertThat(DescriptorDiff.between(before, after))
          .as(sql)
          .isEqualTo(FullScans.differences(before, after));
      assertThat(FullScans.outdatesStoredResults(before, after)).as(sql).isFalse();
      assertThat(after.all())
          .as("what the first role gains by %s", sql)
          .filteredOn(each -> after.owner(each.id()).id() == RoleDescriptor.FIRST.id())
          .allMatch(each ->
              before.find(each.id()) == null
                  ? !plain
                  : before.owner(each.id()).id() == RoleDescriptor.FIRST.id());
      List<Relation> relations = FullScans.all(after, Relation.class).toList();
      assertThat(FullScans.names(Lists.map(relations, Relation::id), after))
          .as(sql)
          .doesNotHaveDuplicates();
      for (Descriptor object : after.all()) {
        assertThat(after.dependents(object.id()))
            .as(sql)
            .containsAll(
                Lists.filter(
                    after.all(),
                    other ->
                        FullScans.dependsOn(other, object, after)
                            || FullScans.refersTo(other, object)));
      }
      for (Relation relation : relations) {
        String read =
            "select from %s.%s".formatted(after.schemaName(relation.schema()), relation.name());
        assertThat(succeeds(() -> explain(read))).as("%s after %s", read, sql).isTrue();
      }
    }
  }

  /// A view's owner may rightly lose access to its tables. It must then bind once that is restored.
  private void explain(String query) {
    try {
      admin.run("explain " + query);
    } catch (SqlError e) {
      if (!e.sqlState().equals("42501")) {
        throw e;
      }
      List<RoleDescriptor> roles =
          Lists.filter(admin.engine.catalog().roles(), role -> role.name().matches("r\\d"));
      roles.forEach(role -> admin.run("alter role " + role.name() + " superuser"));
      admin.run("explain " + query);
      roles.forEach(role -> admin.run("alter role " + role.name() + " nosuperuser"));
    }
  }

  /// Runs a statement and rolls it back; null if it fails or changes nothing.
  private @Nullable CatalogSnapshot uncommitted(String sql) {
    EngineTransaction transaction =
        admin
            .transactions()
            .beginInternal(
                DatabaseDescriptor.FIRST_ID,
                new LockWaitTimeout(SystemClock.INSTANCE, () -> false, 0));
    try {
      SessionContext session =
          ((DistributedEngineSession) admin.session)
              .withServices(EngineRunner.CONTEXT, transaction);
      transaction.tableModifier().beginStatement(Executor.contextWithoutTables(session));
      DdlExecutor ddl = new DdlExecutor(transaction, session, storage);
      return succeeds(() -> ddl.run(Parser.parse(sql).getFirst(), true))
              && !FullScans.differences(admin.engine.catalog(), transaction.snapshot()).isEmpty()
          ? transaction.snapshot()
          : null;
    } finally {
      transaction.end();
    }
  }

  @SeededTest(runs = 4, regressions = -182302607485724508L)
  void concurrentChangesConflictAsFullScansSay(RandomGenerator random) {
    RandomDdl.SETUP.forEach(admin::run);
    Set<Boolean> outcomes = new HashSet<>();
    for (int round = 0; round < 6; round++) {
      for (int i = 0; i < 30; i++) {
        var _ = succeeds(() -> admin.run(RandomDdl.next(random)));
      }
      CatalogSnapshot base = admin.engine.catalog().in(DatabaseDescriptor.FIRST_ID);
      Map<String, CatalogSnapshot> changes = new LinkedHashMap<>();
      for (int i = 0; i < 40; i++) {
        changes.computeIfAbsent(RandomDdl.next(random), this::uncommitted);
      }
      changes.forEach((sql, first) -> {
        assertThat(List.copyOf(AffectedTables.tables(base, first)))
            .as(sql)
            .isEqualTo(FullScans.concerned(base, first));
        changes.forEach(
            (other, second) -> outcomes.add(rebases(base, first, second, sql + "; " + other)));
      });
    }
    assertThat(outcomes).containsOnly(true, false);
  }

  private static CatalogEdit edit(CatalogSnapshot base, List<DescriptorDiff> change) {
    CatalogEdit edit = new CatalogEdit(base);
    edit.replace(DescriptorDiff.written(change), Lists.map(change, each -> each.latest().id()));
    return edit;
  }

  private static boolean rebases(
      CatalogSnapshot base, CatalogSnapshot first, CatalogSnapshot second, String both) {
    List<DescriptorDiff> change = FullScans.differences(base, second);
    CatalogEdit edit = edit(base, change);
    boolean rebased = succeeds(() -> edit.rebase(first));
    if (FullScans.conflict(base, first, second)) {
      assertThat(rebased).as(both).isFalse();
    } else {
      CatalogSnapshot merged = edit(first, change).snapshot();
      assertThat(rebased)
          .as(both)
          .isNotEqualTo(
              FullScans.outdatesStoredResults(first, merged)
                  || FullScans.outdatesStoredResults(second, merged));
      assertThat(FullScans.differences(rebased ? merged : second, edit.snapshot()))
          .as(both)
          .allMatch(each -> each.latest() instanceof RoleDescriptor);
    }
    return rebased;
  }

  /// The cluster version is finalized on the way, and routers learn of that at different times.
  @SeededTest(runs = 4)
  void refreshingFromAnyVersionGivesWhatAFullLoadGives(RandomGenerator random) {
    storage.level = CatalogVersionGate.INCREMENTAL - 1;
    RandomDdl.SETUP.forEach(admin::run);
    EngineRunner inline = new EngineRunner();
    inline.storage.level = storage.level;
    RandomDdl.SETUP.forEach(inline::run);
    List<StorageTransaction> snapshots = new ArrayList<>();
    CatalogSnapshot known = admin.engine.catalog();
    for (int i = 0; i < 200; i++) {
      storage.level = CatalogVersionGate.INCREMENTAL - (i < random.nextInt(20, 100) ? 1 : 0);
      String sql = RandomDdl.next(random);
      String user = random.nextBoolean() ? "r0" : "halcyon";
      assertThat(succeeds(() -> admin.as(user).run(sql)))
          .as(sql)
          .isEqualTo(succeeds(() -> inline.as(user).run(sql)));
      snapshots.add(storage.begin(TransactionMode.READ_ONLY_SNAPSHOT));
      StorageTransaction any = snapshots.get(random.nextInt(i / 2, i + 1));

      known = CatalogStore.load(storage, any, known);

      assertThat(known.all()).as(sql).isEqualTo(CatalogStore.load(any).all());
      assertThat(admin.engine.catalog().all()).as(sql).isEqualTo(inline.engine.catalog().all());
    }
    assertThat(inline.storage.mayHave(CatalogIndex.CATALOG_LOG.key().toBytes())).isFalse();
    assertThat(inline.storage.committed().values())
        .noneMatch(row -> new String(row, StandardCharsets.US_ASCII).startsWith("needs_level_12"));
  }

  @Test
  void theLogTellsNothingOfVersionsThatItHasOverwritten() {
    ChangeLog log = new ChangeLog(CatalogIndex.CATALOG_LOG);
    StorageTransaction transaction = storage.begin(TransactionMode.DEFAULT);
    for (long version = 1; version <= 5_000; version++) {
      log.append(transaction, version, List.of(version));
    }

    assertThat(log.between(transaction, 1, 3)).isNull();
    assertThat(log.between(transaction, 1_000, 5_000)).hasSize(4_000).startsWith(1_001L);
  }
}
