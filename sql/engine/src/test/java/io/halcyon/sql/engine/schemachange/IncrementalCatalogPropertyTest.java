package io.halcyon.sql.engine.schemachange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.StoredTexts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.ActingRoles;
import io.halcyon.sql.catalog.store.AffectedTables;
import io.halcyon.sql.catalog.store.CatalogEdit;
import io.halcyon.sql.catalog.store.CatalogIndex;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.catalog.store.ChangeLog;
import io.halcyon.sql.context.SecurityContext;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.ddl.DdlExecutor;
import io.halcyon.sql.engine.EarlierForms;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import io.halcyon.sql.engine.session.DistributedEngineSession;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.reference.TextBinder;
import io.halcyon.sql.reference.TextResolver;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The incremental checks and refreshes of the catalog agree with {@link FullScans} and with a full
/// load.
class IncrementalCatalogPropertyTest {
  private final EngineRunner admin = new EngineRunner();
  private final InMemoryStorage storage = admin.storage;
  private final Map<String, Integer> firstIds = new HashMap<>();
  private int nextId = 100_000;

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

  /// Runs statements and rolls them back; null if one fails or they change nothing.
  private @Nullable CatalogSnapshot uncommitted(String... statements) {
    EngineTransaction transaction =
        admin
            .transactions()
            .beginInternal(
                DatabaseDescriptor.FIRST_ID,
                new LockWaitTimeout(SystemClock.INSTANCE, () -> false, 0));
    try {
      SessionContext session =
          ((DistributedEngineSession) admin.session)
              .scope()
              .withServices(EngineRunner.CONTEXT, transaction);
      transaction.tableModifier().beginStatement(Executor.contextWithoutTables(session));
      for (String sql : statements) {
        // A statement gets the same ids in every run.
        numberFrom(firstIds.computeIfAbsent(sql, _ -> nextId += 100));
        transaction.ids().discardPreallocated();
        DdlExecutor ddl = new DdlExecutor(transaction, session, storage);
        if (!succeeds(() -> ddl.run(Parser.parse(sql).getFirst(), true, true))) {
          return null;
        }
      }
      return FullScans.differences(admin.engine.catalog(), transaction.snapshot()).isEmpty()
          ? null
          : transaction.snapshot();
    } finally {
      transaction.end();
    }
  }

  private void numberFrom(int first) {
    OverlappingChangesTest.numberFrom(storage, first);
  }

  @SeededTest(runs = 4, regressions = -182302607485724508L)
  void concurrentChangesConflictOrGiveASerialResult(RandomGenerator random) {
    overlapChanges(
        () -> RandomDdl.next(random),
        (base, change) ->
            assertThat(AffectedTables.between(base, change).tables())
                .containsAll(FullScans.redefined(base, change))
                .isSubsetOf(FullScans.concerned(base, change)));
  }

  @SeededTest(runs = 2, regressions = 5462611082047578805L)
  void soDoChangesOfRolesAndPrivileges(RandomGenerator random) {
    overlapChanges(() -> RandomDdl.nextWithAuthorization(random), this::requireLossesNoticed);
  }

  /// @param check gets the catalogs before and after each single change
  private void overlapChanges(
      Supplier<String> statements, BiConsumer<CatalogSnapshot, CatalogSnapshot> check) {
    RandomDdl.SETUP.forEach(admin::run);
    Set<Boolean> outcomes = new HashSet<>();
    for (int round = 0; round < 6; round++) {
      firstIds.clear();
      numberFrom(nextId + 100);
      nextId += 10_000;
      for (int i = 0; i < 30; i++) {
        var _ = succeeds(() -> admin.run(statements.get()));
      }
      CatalogSnapshot base = admin.engine.catalog().in(DatabaseDescriptor.FIRST_ID);
      Map<String, CatalogSnapshot> changes = new LinkedHashMap<>();
      for (int i = 0; i < 40; i++) {
        changes.computeIfAbsent(statements.get(), this::uncommitted);
      }
      changes.forEach((sql, first) -> {
        assertThatCode(() -> check.accept(base, first)).as(sql).doesNotThrowAnyException();
        changes.forEach((other, second) -> outcomes.add(rebases(base, sql, first, other, second)));
      });
    }
    assertThat(outcomes).containsOnly(true, false);
  }

  /// A transaction that may no longer do what it did on a table must notice, on any router.
  private void requireLossesNoticed(CatalogSnapshot before, CatalogSnapshot after) {
    Predicate<Descriptor> kept = view -> view.equals(after.find(view.id()));
    AffectedTables byRole = AffectedTables.between(before, after);
    for (RoleDescriptor role : Lists.filter(before.roles(), each -> !each.isBuiltIn())) {
      ActingRoles acting = new ActingRoles();
      acting.add(
          new SecurityContext(role.name(), role.name(), SecurityContext.Reason.LOGIN),
          true,
          before);
      for (TableDescriptor table : FullScans.all(before, TableDescriptor.class).toList()) {
        if (!FullScans.uses(role, table, after, kept)
            .containsAll(FullScans.uses(role, table, before, kept))) {
          List<Integer> validated =
              acting.accessIds(List.of(table.id()), DatabaseDescriptor.FIRST_ID);
          assertThat(
                  byRole.forReaders().contains(table.id())
                      || Lists.any(validated, byRole.accessIds()::contains))
              .as("%s on %s", role, table.name())
              .isTrue();
        }
      }
    }
  }

  private static CatalogEdit edit(CatalogSnapshot base, List<DescriptorDiff> change) {
    CatalogEdit edit = new CatalogEdit(base);
    edit.replace(DescriptorDiff.written(change), Lists.map(change, each -> each.latest().id()));
    return edit;
  }

  private boolean rebases(
      CatalogSnapshot base,
      String firstSql,
      CatalogSnapshot first,
      String secondSql,
      CatalogSnapshot second) {
    String both = firstSql + "; " + secondSql;
    List<DescriptorDiff> change = FullScans.differences(base, second);
    CatalogEdit edit = edit(base, change);
    boolean rebased = succeeds(() -> edit.rebase(first));
    if (FullScans.overlap(base, first, second)) {
      if (rebased) {
        List<Descriptor> together = FullScans.contents(edit.snapshot());
        assertThat(
                Stream.of(List.of(firstSql, secondSql), List.of(secondSql, firstSql))
                    .map(order -> uncommitted(order.toArray(String[]::new)))
                    .anyMatch(
                        serial -> serial != null && FullScans.contents(serial).equals(together)))
            .as(both)
            .isTrue();
      }
    } else {
      CatalogSnapshot merged = edit(first, change).snapshot();
      assertThat(rebased)
          .as(both)
          .isNotEqualTo(
              FullScans.outdatesStoredResults(first, merged)
                  || FullScans.outdatesStoredResults(second, merged));
      requireSameCalls(first, merged, base);
      requireSameCalls(second, merged, base);
      assertThat(FullScans.differences(rebased ? merged : second, edit.snapshot()))
          .as(both)
          .allMatch(each -> each.latest() instanceof RoleDescriptor);
    }
    return rebased;
  }

  /// An overload that another change creates takes no call of this one.
  private static void requireSameCalls(
      CatalogSnapshot changed, CatalogSnapshot merged, CatalogSnapshot base) {
    for (Descriptor object : DescriptorDiff.written(FullScans.differences(base, changed))) {
      for (StoredText text : StoredTexts.of(object)) {
        assertThat(TextResolver.calls(TextBinder.bind(text, merged).references()))
            .as(text.sql())
            .isEqualTo(TextResolver.calls(TextBinder.bind(text, changed).references()));
      }
    }
  }

  /// The roles begin with inline grants.
  @SeededTest(runs = 4)
  void refreshingFromAnyVersionGivesWhatAFullLoadGives(RandomGenerator random) {
    RandomDdl.SETUP.forEach(admin::run);
    EarlierForms.inlineGrants(storage);
    EngineRunner split = new EngineRunner();
    RandomDdl.SETUP.forEach(split::run);
    List<StorageTransaction> snapshots = new ArrayList<>();
    CatalogSnapshot known = admin.engine.catalog();
    for (int i = 0; i < 200; i++) {
      String sql = RandomDdl.next(random);
      String user = random.nextBoolean() ? "r0" : "halcyon";
      assertThat(succeeds(() -> admin.as(user).run(sql)))
          .as(sql)
          .isEqualTo(succeeds(() -> split.as(user).run(sql)));
      snapshots.add(storage.begin(TransactionMode.READ_ONLY_SNAPSHOT));
      StorageTransaction any = snapshots.get(random.nextInt(i / 2, i + 1));

      known = CatalogStore.load(storage, any, known);

      assertThat(known.all()).as(sql).isEqualTo(CatalogStore.load(any).all());
      assertThat(admin.engine.catalog().all()).as(sql).isEqualTo(split.engine.catalog().all());
    }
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
