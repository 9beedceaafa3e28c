package io.halcyon.cli.migrate.replication;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Deadline;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.database.Sql;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// One side's part of a migration's state, in the schema `halcyon_migration`.
///
/// | Table | Holds |
/// |---|---|
/// | `state` | One row: the migration's name, its phase (on the source), whether this side takes writes, and the token of the last command that may change that |
/// | `items` | Lists: the catalog's baseline and the pairing on both sides; exclusions on the source; created roles and pending DDL on the target |
/// | `heartbeat` | A counter for each side, and the beats that are awaited. Only this table is replicated. |
public record StoredState(Database database) {
  static final String EXCLUDED = "excluded";
  static final String BASELINE = "baseline";
  static final String PAIRING = "pairing";
  static final String ROLES = "role";

  private static final int ROWS_AT_A_TIME = 500;

  public boolean exists() {
    return database.hasRows("select 1 from pg_namespace where nspname = 'halcyon_migration'");
  }

  /// Creates the tables, in the caller's transaction.
  void create(String name) {
    database.execute(
        """
        create schema halcyon_migration;
        create table halcyon_migration.state (
          name text primary key, phase text, writable boolean not null, token bigint);
        create table halcyon_migration.items (
          list text, name text, value text not null, primary key (list, name));
        create table halcyon_migration.heartbeat (side text primary key, beat bigint not null);
        insert into halcyon_migration.state values (%s, null, true, null)
        """
            .formatted(Sql.literal(name)));
    if (database.side() == Side.SOURCE) {
      database.execute(
          "insert into halcyon_migration.heartbeat values ('source', 0), ('target', 0)");
      database.execute("update halcyon_migration.state set phase = 'PREPARING'");
    }
    allowDumps();
  }

  /// Lets every role read the tables, since `pg_dump` fails at a table that it cannot lock. They
  /// hold no secrets.
  void allowDumps() {
    database.execute(
        "grant usage on schema halcyon_migration to public; grant select on halcyon_migration.state,"
            + " halcyon_migration.items, halcyon_migration.heartbeat to public");
  }

  /// Returns the name of the migration's publications, subscription and slot.
  public String name() {
    return database.row("select name from halcyon_migration.state").text(0);
  }

  public Phase phase() {
    return Phase.valueOf(database.row("select phase from halcyon_migration.state").text(0));
  }

  /// Takes a transition of {@link Phase}, and refuses any other.
  void setPhase(Phase next) {
    List<String> before =
        Stream.of(Phase.values()).filter(phase -> phase.leadsTo(next)).map(Phase::name).toList();
    if (!database.hasRows(
        "update halcyon_migration.state set phase = '%s' where phase = any (%s) returning 1"
            .formatted(next.name(), Sql.array(before)))) {
      throw new MigrationException(
          "the phase %s does not lead to %s".formatted(phase().key(), next.key()));
    }
  }

  public boolean isWritable() {
    return database.row("select writable from halcyon_migration.state").flag(0);
  }

  /// Stores a fencing token. A killed command's commit may still be in flight; after this it has
  /// either taken effect or never will.
  void claim(long token) {
    database.execute("update halcyon_migration.state set token = " + token);
  }

  /// Must run in the transaction that changes the fence.
  void setWritable(boolean writable, long token) {
    if (!database.hasRows(
        "update halcyon_migration.state set writable = %b where token = %d returning 1"
            .formatted(writable, token))) {
      throw new MigrationException("another halcyon migrate command has taken over");
    }
  }

  public Set<String> excluded() {
    return list(EXCLUDED).keySet();
  }

  /// Returns a list's values by name, in the order of the names.
  Map<String, String> list(String list) {
    Map<String, String> items = new TreeMap<>();
    database
        .query("select name, value from halcyon_migration.items where list = " + Sql.literal(list))
        .forEach(row -> items.put(row.text(0), row.text(1)));
    return items;
  }

  /// Replaces a list, in the caller's transaction.
  void replace(String list, Map<String, String> items) {
    database.execute("delete from halcyon_migration.items where list = " + Sql.literal(list));
    insert(list, items);
  }

  /// Changes the items that differ between two versions of a list, in a transaction of its own.
  void update(String list, Map<String, String> before, Map<String, String> after) {
    Map<String, String> changed = new TreeMap<>(after);
    changed.entrySet().removeAll(before.entrySet());
    Set<String> stale = new TreeSet<>(before.keySet());
    stale.removeAll(after.keySet());
    stale.addAll(changed.keySet());
    if (!stale.isEmpty()) {
      database.inTransaction(() -> {
        database.execute(
            "delete from halcyon_migration.items where list = %s and name = any (%s)"
                .formatted(Sql.literal(list), Sql.array(stale)));
        insert(list, changed);
      });
    }
  }

  private void insert(String list, Map<String, String> items) {
    List<String> rows = new ArrayList<>();
    items.forEach((name, value) ->
        rows.add(
            "(%s, %s, %s)".formatted(Sql.literal(list), Sql.literal(name), Sql.literal(value))));
    for (int from = 0; from < rows.size(); from += ROWS_AT_A_TIME) {
      database.execute(
          "insert into halcyon_migration.items values "
              + String.join(", ", rows.subList(from, Math.min(rows.size(), from + ROWS_AT_A_TIME)))
              + " on conflict (list, name) do update set value = excluded.value");
    }
  }

  void replace(String list, Collection<String> names) {
    replace(list, names.stream().collect(Collectors.toMap(name -> name, _ -> "")));
  }

  void remove(String list, String name) {
    database.execute(
        "delete from halcyon_migration.items where list = %s and name = %s"
            .formatted(Sql.literal(list), Sql.literal(name)));
  }

  /// Takes the lock that admits one changing command at a time, until the session ends. The session
  /// of a killed command may need a moment to end.
  void lock() {
    Deadline deadline = Deadline.after(Duration.ofSeconds(20));
    while (!database.row("select pg_try_advisory_lock(1751215203, 1835624306)").flag(0)) {
      if (deadline.hasPassed()) {
        throw new MigrationException(
            "another halcyon migrate command is changing this migration; wait for it or stop it");
      }
      deadline.pause();
    }
    // The fence refuses the DDL of other sessions.
    if (database.isSuperuser()) {
      database.execute("set session_replication_role = replica");
    }
  }
}
