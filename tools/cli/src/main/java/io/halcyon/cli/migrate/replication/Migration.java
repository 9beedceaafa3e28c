package io.halcyon.cli.migrate.replication;

import io.halcyon.cli.migrate.database.Addresses;
import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.database.Table;
import io.halcyon.cli.migrate.schema.SchemaChanges;
import io.halcyon.core.runtime.Randomness;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A started migration, through a session on each side. Not thread-safe.
public final class Migration implements AutoCloseable {
  private static final int NAMED_MAX = 20;

  private final Addresses addresses;
  private final Database source;
  private final String name;
  private final long token = Randomness.identity();
  private @Nullable Database target;

  Migration(Addresses addresses, Database source) {
    this.addresses = addresses;
    this.source = source;
    this.name = new StoredState(source).name();
  }

  /// Opens a migration for a command that leaves its phase alone.
  public static Migration observe(Addresses addresses) {
    return open(addresses, false);
  }

  /// Opens a migration, and keeps other changing commands out until it is closed.
  public static Migration lock(Addresses addresses) {
    return open(addresses, true);
  }

  private static Migration open(Addresses addresses, boolean exclusive) {
    Database source = Database.open(addresses.source());
    try {
      StoredState state = new StoredState(source);
      if (exclusive) {
        state.lock();
      }
      if (!state.exists()) {
        throw new MigrationException(
            addresses.source() + " has no migration; begin one with halcyon migrate start");
      }
      return new Migration(addresses, source);
    } catch (RuntimeException e) {
      source.close();
      throw e;
    }
  }

  public String name() {
    return name;
  }

  public Addresses addresses() {
    return addresses;
  }

  /// Returns a side's session, and refuses a target that does not belong to this source.
  ///
  /// That of the target is opened on first use, so that a migration can be abandoned without it.
  public Database database(Side side) {
    if (side == Side.SOURCE) {
      return source;
    }
    if (target == null) {
      Pairing.requireOriginal(source, name);
      Database opened = Database.open(addresses.target());
      try {
        requireOwn(new StoredState(opened));
      } catch (RuntimeException e) {
        opened.close();
        throw e;
      }
      target = opened;
    }
    return target;
  }

  private void requireOwn(StoredState state) {
    if (!state.exists() || !state.name().equals(name)) {
      throw new MigrationException(
          "%s is not the target of this migration".formatted(addresses.target()));
    }
    if (!new Pairing(state(Side.SOURCE), state).holds()) {
      throw new MigrationException(
          "%s or %s is a copy from before the last cutover or rollback"
              .formatted(addresses.source(), addresses.target()));
    }
  }

  /// Returns false if the target's server fails. A database that answers must be the right one.
  boolean reachesTarget() {
    try {
      database(Side.TARGET);
      return true;
    } catch (MigrationException e) {
      if (e.getCause() == null) {
        throw e;
      }
      return false;
    }
  }

  void renewPairing() {
    new Pairing(state(Side.SOURCE), state(Side.TARGET)).renew();
  }

  StreamRole streamRole() {
    return new StreamRole(database(Side.TARGET), name);
  }

  /// Describes how the sides contradict the phase: one takes writes that must not, or none does in
  /// a steady phase.
  public List<String> writerProblems(Phase phase) {
    List<String> problems = new ArrayList<>();
    for (Side side : Side.values()) {
      boolean writable = state(side).isWritable();
      if (writable ? !phase.admitsWrites(side) : phase.isSteady() && phase.admitsWrites(side)) {
        problems.add(
            "%s %s writes in the phase %s"
                .formatted(side.product(), writable ? "takes" : "refuses", phase.key()));
      }
    }
    return problems;
  }

  void requireWriters(Phase phase) {
    List<String> problems = writerProblems(phase);
    if (!problems.isEmpty()) {
      throw new MigrationException(String.join(", and ", problems));
    }
  }

  public StoredState state(Side side) {
    return new StoredState(database(side));
  }

  public Phase phase() {
    return state(Side.SOURCE).phase();
  }

  void setPhase(Phase phase) {
    state(Side.SOURCE).setPhase(phase);
  }

  public List<Table> tables(Side side) {
    return Table.all(database(side), state(Side.SOURCE).excluded());
  }

  WriteFence fence(Side side) {
    return new WriteFence(database(side), token);
  }

  public ChangeStream streamFrom(Side publisher) {
    return new ChangeStream(this, publisher);
  }

  /// Describes the differences between the catalogs. If there are none, it describes the tables
  /// that the stream or the follower's fence does not cover.
  public List<String> schemaChanges(Side writer) {
    List<String> changes =
        new ArrayList<>(CatalogComparison.read(this).differences(writer).values());
    List<Table> written = tables(writer);
    List<Table> following = tables(writer.other());
    if (changes.isEmpty()) {
      changes.addAll(
          writer == Side.SOURCE
              ? SchemaChanges.ofColumns(written, following)
              : SchemaChanges.ofColumns(following, written));
    }
    if (changes.isEmpty()) {
      new Publication(database(writer), name)
          .missing(written)
          .forEach(table -> changes.add("table " + table.label() + " is not published"));
      fence(writer.other())
          .unfenced(following)
          .forEach(table ->
              changes.add(
                  "table %s takes writes in %s"
                      .formatted(table.label(), writer.other().product())));
      if (!phase().command().equals("start")) {
        Set<String> ready =
            new HashSet<>(streamFrom(writer).subscription().tablesWhere("srsubstate = 'r'"));
        Table.withRows(following).stream()
            .filter(table -> !ready.contains("" + table.oid()))
            .forEach(table -> changes.add("table " + table.label() + " is not replicated"));
      }
    }
    return List.copyOf(changes);
  }

  public void requireNoSchemaChanges(Side writer) {
    requireNone(schemaChanges(writer));
  }

  static void requireNone(List<String> schemaChanges) {
    if (!schemaChanges.isEmpty()) {
      throw new MigrationException(
          "the two sides differ:\n%s%s\n"
                  .formatted(
                      String.join("\n", schemaChanges.stream().limit(NAMED_MAX).toList()),
                      schemaChanges.size() > NAMED_MAX ? "\nand more" : "")
              + "Make the same changes on both sides, and run halcyon migrate start"
              + " --accept-schema-changes. To keep a difference, add --accept-difference and its name");
    }
  }

  @Override
  public void close() {
    try (source) {
      if (target != null) {
        target.close();
      }
    }
  }
}
