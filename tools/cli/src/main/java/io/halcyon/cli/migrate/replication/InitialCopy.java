package io.halcyon.cli.migrate.replication;

import io.halcyon.cli.migrate.database.Addresses;
import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Deadline;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.ShellWord;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.cli.migrate.database.Table;
import io.halcyon.cli.migrate.schema.DatabaseLocale;
import io.halcyon.cli.migrate.schema.Roles;
import io.halcyon.cli.migrate.schema.SchemaChanges;
import io.halcyon.cli.migrate.schema.SchemaObject;
import io.halcyon.cli.migrate.schema.SchemaPlan;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.runtime.Randomness;
import java.time.Duration;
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
  private final StepListener listener;

  public InitialCopy(Addresses addresses, StepListener listener) {
    this.addresses = addresses;
    this.listener = listener;
  }

  /// @param checkedPlan checks the source and returns its plan, or throws; it is not called once
  ///   the target has the schema
  /// @param acceptChanges whether the user has repeated later DDL on the other side
  /// @return the phase that the migration is in
  public Phase run(Set<String> excluded, Supplier<SchemaPlan> checkedPlan, boolean acceptChanges) {
    try (Database source = Database.open(addresses.source())) {
      StoredState state = new StoredState(source);
      if (!source.row("select current_setting('is_superuser')::bool").flag(0)) {
        throw new MigrationException("the user of --source must be a superuser");
      }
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
        // Refuses a wrong --target.
        migration.database(Side.TARGET);
        if (acceptChanges) {
          acceptSchemaChanges(migration, phase.publisher());
        }
        if (!phase.isSteady()) {
          copyData(migration, excluded);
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
    Map<String, String> digests = SchemaChanges.digests(source);
    SchemaPlan plan = check.get();
    source.inTransaction(() -> {
      if (!state.exists()) {
        state.create("halcyon_migration_%08x".formatted((int) Randomness.identity()));
      }
      state.replace(StoredState.EXCLUDED, excluded);
      state.replace(StoredState.DIGESTS, digests);
    });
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
      });
    }
  }

  /// Names each statement by its position, and the kind and label of its object, with tabs between.
  private static Map<String, String> steps(List<SchemaObject> objects) {
    Map<String, String> steps = new TreeMap<>();
    for (SchemaObject object : objects) {
      for (String statement : object.statements()) {
        String kind = object.kind().toLowerCase(Locale.ROOT);
        steps.put(
            String.format(Locale.ROOT, "%08d\t%s\t%s", steps.size(), kind, object.label()),
            statement);
      }
    }
    return steps;
  }

  private void copyData(Migration migration, Set<String> excluded) {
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
    long beat = stream.beat();
    await(subscription, () -> stream.hasArrived(beat));
    runSteps(migration.state(Side.TARGET), WHEN_CONSISTENT, excluded);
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
      String[] name = step.getKey().split("\t", 3);
      String object = name[1] + " " + name[2];
      try {
        if (!excluded.contains(name[2])) {
          listener.step("creating %s (%d of %d)".formatted(object, done + 1, steps.size()));
          target.database().execute(step.getValue());
        }
      } catch (MigrationException e) {
        if (e.isTransient()) {
          throw e;
        }
        // An interrupted run may have completed its last statement without recording that.
        if (done > 0 || !e.is("42P07", "42710")) {
          throw new MigrationException(
              "cannot create %s: %s\nRemove the cause and run the command again, or add --exclude %s"
                  .formatted(object, e.reason(), ShellWord.of(name[2])),
              e);
        }
      }
      target.remove(list, step.getKey());
      done++;
    }
    target.database().execute("set row_security = off");
  }

  /// Takes the schema as it is now on both sides, and replicates the new tables too.
  private void acceptSchemaChanges(Migration migration, Side writer) {
    StoredState source = migration.state(Side.SOURCE);
    Map<String, String> digests = SchemaChanges.digests(source.database());
    Migration.requireNone(
        SchemaChanges.differences(migration.tables(Side.SOURCE), migration.tables(Side.TARGET)));
    Side reader = writer.other();
    Subscription subscription = migration.streamFrom(writer).subscription();
    Publication publication = new Publication(migration.database(writer), migration.name());
    List<String> added = Lists.map(publication.missing(migration.tables(writer)), Table::label);
    List<String> subscribed = subscription.tablesWhere("true");
    migration.fence(reader).claim();
    migration.fence(reader).close(migration.tables(reader), Deadline.after(Duration.ofMinutes(1)));
    for (Table table : migration.tables(reader)) {
      if (added.contains(table.label())
          && (subscribed.contains("" + table.oid())
              || migration.database(reader).hasRows("select 1 from " + table.sql() + " limit 1"))) {
        throw new MigrationException(
            "%s is new in %s and must be copied; drop it in %s and create it empty"
                .formatted(table.label(), writer.product(), reader.product()));
      }
    }
    publication.extend(source.excluded());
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
    source.database().inTransaction(() -> source.replace(StoredState.DIGESTS, digests));
  }
}
