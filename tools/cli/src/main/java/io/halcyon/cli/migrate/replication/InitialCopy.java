package io.halcyon.cli.migrate.replication;

import io.halcyon.cli.migrate.database.Addresses;
import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Deadline;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.ShellWord;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.cli.migrate.database.Table;
import io.halcyon.cli.migrate.schema.Catalog;
import io.halcyon.cli.migrate.schema.DatabaseLocale;
import io.halcyon.cli.migrate.schema.Roles;
import io.halcyon.cli.migrate.schema.SchemaChanges;
import io.halcyon.cli.migrate.schema.SchemaObject;
import io.halcyon.cli.migrate.schema.SchemaPlan;
import io.halcyon.cli.migrate.schema.ViewRefresh;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.runtime.Randomness;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Takes a migration from its beginning to the phase `FOLLOWING`, or resumes that.
public final class InitialCopy {
  /// The lists of DDL that the target stores until it has run.
  private static final String AFTER_COPY = "after copy";

  private static final String WHEN_CONSISTENT = "when consistent";

  private final Addresses addresses;
  private final Duration timeout;
  private final StepListener listener;

  /// @param timeout bounds the wait for the proof that a complete copy still follows
  public InitialCopy(Addresses addresses, Duration timeout, StepListener listener) {
    this.addresses = addresses;
    this.timeout = timeout;
    this.listener = listener;
  }

  /// @param checkedPlan checks the source and returns its plan, or throws; it is not called once
  ///   the target has the schema
  /// @param acceptChanges whether the user has repeated later DDL on the other side
  /// @param acceptedDifferences the names of definitions that may differ; implies `acceptChanges`
  /// @return the phase that the migration is in, whose stream has just delivered a beat
  public Phase run(
      Set<String> excluded,
      Supplier<SchemaPlan> checkedPlan,
      boolean acceptChanges,
      Set<String> acceptedDifferences) {
    try (Database source = Database.open(addresses.source())) {
      StoredState state = new StoredState(source);
      state.lock();
      if (!state.exists() || state.phase() == Phase.PREPARING) {
        if (!state.exists() || !hasSchema(state.name())) {
          copySchema(state, excluded, checkedPlan);
        }
        state.setPhase(Phase.SUBSCRIBING);
      }
      try (Migration migration = new Migration(addresses, source)) {
        Phase phase = migration.phase();
        if (!phase.isSteady() && !phase.command().equals("start")) {
          throw phase.refusal("start");
        }
        migration.requireWriters(phase);
        if (phase.isSteady()) {
          migration.streamFrom(phase.publisher()).requireFollowing(Deadline.after(timeout));
        }
        if (acceptChanges || !acceptedDifferences.isEmpty()) {
          acceptSchemaChanges(migration, phase.publisher(), acceptedDifferences);
        } else if (phase.isSteady()) {
          migration.requireNoSchemaChanges(phase.publisher());
        }
        // Release 0.3.0 granted nothing.
        state.allowDumps();
        if (!phase.isSteady()) {
          copyData(migration, excluded, acceptedDifferences);
        }
        return migration.phase();
      }
    }
  }

  private boolean targetExists() {
    try (Database cluster = Database.openDefault(addresses.target())) {
      return cluster.hasRows(
          "select 1 from pg_database where datname = "
              + Sql.literal(addresses.target().database()));
    }
  }

  /// Returns the roles that are not copied because Halcyon has them, and that must be made equal
  /// before a cutover. The command's own user may differ, since it must be a superuser.
  private Set<String> rolesOfTarget() {
    try (Database cluster = Database.openDefault(addresses.target())) {
      Set<String> roles = new HashSet<>(Roles.names(cluster));
      roles.remove(addresses.target().user());
      return roles;
    }
  }

  private boolean hasSchema(String name) {
    if (!targetExists()) {
      return false;
    }
    try (Database target = Database.open(addresses.target())) {
      StoredState state = new StoredState(target);
      return state.exists() && state.name().equals(name);
    }
  }

  /// The target gets its roles, tables and fence in one transaction.
  private void copySchema(StoredState state, Set<String> excluded, Supplier<SchemaPlan> check) {
    Database source = state.database();
    // Taken before the dump, so that no DDL falls between them unnoticed.
    Catalog catalog = Catalog.read(source);
    SchemaPlan plan = check.get();
    Set<String> uncopied = rolesOfTarget();
    Set<String> unreplicated = new HashSet<>(excluded);
    Lists.filter(Table.withRows(Table.all(source, excluded)), table -> !table.logged())
        .forEach(table -> unreplicated.add(table.label()));
    source.inTransaction(() -> {
      if (!state.exists()) {
        state.create("halcyon_migration_%08x".formatted((int) Randomness.identity()));
      }
      state.replace(StoredState.EXCLUDED, unreplicated);
      state.replace(StoredState.BASELINE, catalog.digestsWithout(uncopied));
    });
    MaterializedViews.recordVersions(source, state);
    listener.step("copying the roles and the schema");
    if (!targetExists()) {
      try (Database cluster = Database.openDefault(addresses.target())) {
        cluster.execute(DatabaseLocale.of(source).createDatabase(addresses.target().database()));
      }
    }
    List<String> roles =
        plan.beforeCopy().stream()
            .filter(object -> object.kind().equals(Roles.KIND))
            .map(SchemaObject::name)
            .toList();
    try (Database target = Database.open(addresses.target())) {
      target.execute(SchemaPlan.SESSION);
      StoredState copy = new StoredState(target);
      WriteFence fence = new WriteFence(target, 0);
      target.inTransaction(() -> {
        copy.create(state.name());
        plan.beforeCopy().forEach(object -> object.statements().forEach(target::execute));
        Roles.copyPasswords(source, target, roles);
        copy.replace(StoredState.ROLES, roles);
        copy.replace(AFTER_COPY, steps(plan.afterCopy()));
        copy.replace(WHEN_CONSISTENT, steps(plan.whenConsistent()));
        fence.claim();
        fence.closeTarget(Table.all(target, excluded));
        copy.replace(StoredState.BASELINE, Catalog.read(target).digestsWithout(uncopied));
      });
    }
  }

  /// Returns the objects' statements by their stored {@link StepName}s.
  private static Map<String, String> steps(List<SchemaObject> objects) {
    Map<String, String> steps = new TreeMap<>();
    for (SchemaObject object : objects) {
      for (String statement : object.statements()) {
        String kind = object.kind().toLowerCase(Locale.ROOT);
        steps.put(new StepName(steps.size(), kind, object.label()).stored(), statement);
      }
    }
    return steps;
  }

  private void copyData(Migration migration, Set<String> excluded, Set<String> accepted) {
    ChangeStream stream = migration.streamFrom(Side.SOURCE);
    Subscription subscription = stream.subscription();
    if (migration.phase() == Phase.SUBSCRIBING) {
      listener.step("subscribing; PostgreSQL first waits for its open transactions");
      new Publication(migration.database(Side.SOURCE), migration.name())
          .extend(migration.state(Side.SOURCE).excluded());
      migration.requireNoSchemaChanges(Side.SOURCE);
      if (!subscription.exists()) {
        stream.slots().drop();
        subscription.create(addresses.sourceFromTarget(), "follow = false");
      }
      migration.setPhase(Phase.COPYING);
    }
    if (migration.phase() == Phase.COPYING) {
      listener.step("copying the rows");
      await(
          subscription,
          () -> {
            Subscription.Copy copy = subscription.copy();
            listener.rows(copy.rows(), copy.rows() / (double) Math.max(1, copy.rowsEstimated()));
            return subscription.tablesWhere("srsubstate in ('i', 'd')").isEmpty();
          });
      migration.setPhase(Phase.INDEXING);
    }
    runSteps(migration.state(Side.TARGET), AFTER_COPY, excluded);
    listener.step("applying the changes since the copy");
    subscription.alter("set (follow = true)");
    await(subscription, () -> subscription.tablesWhere("srsubstate <> 'r'").isEmpty());
    stream.requireOwnEnds();
    ChangeStream.Beat beat = stream.beat();
    await(subscription, () -> stream.hasArrived(beat));
    runSteps(migration.state(Side.TARGET), WHEN_CONSISTENT, excluded);
    CatalogComparison catalogs = CatalogComparison.read(migration);
    catalogs.requireFaithfulCopy(excluded, accepted);
    catalogs.recordLateObjects();
    migration.setPhase(Phase.FOLLOWING);
  }

  /// Waits for as long as the subscription can go on by itself.
  private void await(Subscription subscription, BooleanSupplier condition) {
    Deadline wait = Deadline.never();
    String reported = "";
    while (!condition.getAsBoolean()) {
      String problem = subscription.problem();
      if (subscription.isStopped()) {
        throw new MigrationException(
            "the subscription has stopped: %s\nRemove the cause and run the command again"
                .formatted(problem));
      }
      if (!problem.isEmpty() && !problem.equals(reported)) {
        listener.step("the subscription is retrying: " + problem);
      }
      reported = problem;
      wait.pause();
    }
  }

  /// Runs each statement in autocommit, so that it is an online job that survives its router.
  ///
  /// @param excluded may name more than at the beginning, because rows can make a statement fail
  private void runSteps(StoredState target, String list, Set<String> excluded) {
    Map<String, String> steps = target.list(list);
    target.database().execute(SchemaPlan.SESSION + "; set row_security = on");
    int done = 0;
    for (Map.Entry<String, String> step : steps.entrySet()) {
      StepName name = StepName.parse(step.getKey());
      String object = name.kind() + " " + name.label();
      try {
        if (!excluded.contains(name.label())) {
          listener.step("creating %s (%d of %d)".formatted(object, done + 1, steps.size()));
          if (name.kind().equalsIgnoreCase(ViewRefresh.KIND)) {
            ViewRefresh.run(target.database(), target.database(), name.label(), step.getValue());
          } else {
            target.database().execute(step.getValue());
          }
        }
      } catch (MigrationException e) {
        if (e.isTransient()) {
          throw e;
        }
        // An interrupted run may have completed its last statement without recording that.
        if (done > 0 || !e.is(SqlState.DUPLICATE_TABLE, SqlState.DUPLICATE_OBJECT)) {
          throw new MigrationException(
              "cannot create %s: %s\nRemove the cause and run the command again, or add --exclude %s"
                  .formatted(object, e.reason(), ShellWord.of(name.label())),
              e);
        }
      }
      target.remove(list, step.getKey());
      done++;
    }
    target.database().execute("set row_security = off");
  }

  /// Checks that the catalogs are equal again, and replicates the new tables too.
  private void acceptSchemaChanges(Migration migration, Side writer, Set<String> accepted) {
    StoredState source = migration.state(Side.SOURCE);
    CatalogComparison catalogs = CatalogComparison.read(migration);
    Map<String, String> differences = catalogs.differences(writer);
    for (String name : accepted) {
      if (!catalogs.has(name)) {
        throw new MigrationException(
            "--accept-difference: neither side has %s; name it as halcyon migrate status does"
                .formatted(name));
      }
    }
    differences.keySet().removeAll(accepted);
    Migration.requireNone(List.copyOf(differences.values()));
    Migration.requireNone(
        SchemaChanges.ofColumns(migration.tables(Side.SOURCE), migration.tables(Side.TARGET)));
    Side reader = writer.other();
    Subscription subscription = migration.streamFrom(writer).subscription();
    Publication publication = new Publication(migration.database(writer), migration.name());
    List<String> added = Lists.map(publication.missing(migration.tables(writer)), Table::label);
    List<String> subscribed = subscription.tablesWhere("true");
    Runnable requireNewTablesEmpty =
        () -> {
          for (Table table : migration.tables(reader)) {
            if (added.contains(table.label())
                && (subscribed.contains("" + table.oid())
                    || migration
                        .database(reader)
                        .hasRows("select 1 from " + table.sql() + " limit 1"))) {
              throw new MigrationException(
                  "%s is new in %s and must be copied; drop it in %s and create it empty"
                      .formatted(table.label(), writer.product(), reader.product()));
            }
          }
        };
    // First so that a refusal changes nothing, and again when no row can be added.
    requireNewTablesEmpty.run();
    Publication.requireIdentities(migration.tables(writer), writer);
    migration.fence(reader).claim();
    migration.fence(reader).close(migration.tables(reader), Deadline.after(Duration.ofMinutes(1)));
    requireNewTablesEmpty.run();
    catalogs.accept(accepted);
    publication.extend(source.excluded());
    if (writer == Side.TARGET) {
      migration.streamRole().allowCopying(uncopied(migration, subscription));
    }
    if (subscription.exists()) {
      subscription.alter("refresh publication");
    }
    if (migration.phase().isSteady()) {
      listener.step("copying the new tables");
      Deadline wait = Deadline.never();
      while (!subscription.tablesWhere("srsubstate <> 'r'").isEmpty()) {
        if (reader == Side.TARGET && subscription.isStopped()) {
          throw new MigrationException("the subscription has stopped: " + subscription.problem());
        }
        wait.pause();
      }
    }
    if (writer == Side.TARGET) {
      migration.streamRole().endCopying();
    }
  }

  /// Returns Halcyon's tables that PostgreSQL's subscription has yet to copy.
  private static List<Table> uncopied(Migration migration, Subscription subscription) {
    Set<String> ready = Set.copyOf(subscription.tablesWhere("srsubstate = 'r'"));
    Set<String> labels = new HashSet<>();
    Lists.filter(migration.tables(Side.SOURCE), table -> !ready.contains("" + table.oid()))
        .forEach(table -> labels.add(table.label()));
    return Lists.filter(
        Table.withRows(migration.tables(Side.TARGET)), table -> labels.contains(table.label()));
  }
}
