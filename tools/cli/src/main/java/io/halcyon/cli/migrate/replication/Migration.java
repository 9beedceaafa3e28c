package io.halcyon.cli.migrate.replication;

import io.halcyon.cli.migrate.database.Addresses;
import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.database.Table;
import io.halcyon.cli.migrate.schema.SchemaChanges;
import io.halcyon.core.runtime.Randomness;
import java.util.HashSet;
import java.util.LinkedHashSet;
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

  /// Returns a side's session. That of the target is opened on first use, so that a migration can
  /// be abandoned without it.
  public Database database(Side side) {
    if (side == Side.SOURCE) {
      return source;
    }
    if (target == null) {
      Database opened = Database.open(addresses.target());
      StoredState state = new StoredState(opened);
      if (!state.exists() || !state.name().equals(name)) {
        opened.close();
        throw new MigrationException(
            "%s is not the target of this migration".formatted(addresses.target()));
      }
      target = opened;
    }
    return target;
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

  /// Describes the DDL that the side which takes writes has run, and the other lacks.
  public List<String> schemaChanges(Side writer) {
    Set<String> changes = new LinkedHashSet<>();
    if (writer == Side.SOURCE) {
      changes.addAll(
          SchemaChanges.between(
              state(writer).list(StoredState.DIGESTS), SchemaChanges.digests(source)));
    }
    List<Table> written = tables(writer);
    List<Table> following = tables(writer.other());
    changes.addAll(
        writer == Side.SOURCE
            ? SchemaChanges.differences(written, following)
            : SchemaChanges.differences(following, written));
    if (changes.isEmpty()) {
      new Publication(database(writer), name)
          .missing(written)
          .forEach(table -> changes.add("table " + table.label() + " is not published"));
      if (phase().isSteady()) {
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
          "the schema has changed since the start:\n%s%s\n"
                  .formatted(
                      String.join("\n", schemaChanges.stream().limit(NAMED_MAX).toList()),
                      schemaChanges.size() > NAMED_MAX ? "\nand more" : "")
              + "Make the same changes on both sides, and run halcyon migrate start"
              + " --accept-schema-changes");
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
