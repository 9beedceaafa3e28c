package io.halcyon.sql.catalog;

import io.halcyon.sql.value.Lsn;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The definition of a subscription. Its position and its tables change too often for the catalog,
/// and are stored beside it.
///
/// @param connection libpq's connection string, which may contain passwords
/// @param revision increases with each change of the descriptor
public record SubscriptionDescriptor(
    int id,
    int database,
    String name,
    String connection,
    List<String> publications,
    boolean enabled,
    Slot slot,
    Options options,
    int revision,
    @Nullable String comment)
    implements Descriptor {
  public SubscriptionDescriptor {
    publications = List.copyOf(publications);
  }

  /// The replication slot at the source.
  ///
  /// @param name null if there is none
  /// @param generation increases whenever a user names a slot, which may then be ahead of the
  ///   subscription's position
  public record Slot(@Nullable String name, int generation) {
    public Slot renamed(@Nullable String newName) {
      return new Slot(newName, generation + 1);
    }
  }

  /// The options that govern the job.
  ///
  /// @param follow false if the job only copies tables
  /// @param synchronousCommit only shown: every commit is as durable as the highest level
  /// @param skipLsn the finish LSN of a source transaction to skip, or `NONE`
  public record Options(
      boolean follow, boolean disableOnError, String synchronousCommit, Lsn skipLsn) {
    public static final Options DEFAULT = new Options(true, false, "off", Lsn.NONE);

    public Options skipping(Lsn lsn) {
      return new Options(follow, disableOnError, synchronousCommit, lsn);
    }
  }

  /// Returns the subscription of a catalog's database that has this name, or null.
  public static @Nullable SubscriptionDescriptor find(CatalogSnapshot catalog, String name) {
    return catalog.ofKind(SubscriptionDescriptor.class).stream()
        .filter(each -> each.database == catalog.database().id() && each.name.equals(name))
        .findAny()
        .orElse(null);
  }

  public SubscriptionDescriptor reading(String newConnection, List<String> newPublications) {
    return new SubscriptionDescriptor(
        id,
        database,
        name,
        newConnection,
        newPublications,
        enabled,
        slot,
        options,
        revision + 1,
        comment);
  }

  public SubscriptionDescriptor with(boolean isEnabled, Slot newSlot, Options newOptions) {
    return new SubscriptionDescriptor(
        id,
        database,
        name,
        connection,
        publications,
        isEnabled,
        newSlot,
        newOptions,
        revision + 1,
        comment);
  }

  public SubscriptionDescriptor named(String newName, @Nullable String newComment) {
    return new SubscriptionDescriptor(
        id,
        database,
        newName,
        connection,
        publications,
        enabled,
        slot,
        options,
        revision + 1,
        newComment);
  }

  /// Returns the subscription as a restore creates it. The slot belongs to the original, which may
  /// still be running.
  public SubscriptionDescriptor restored(int newId, int newDatabase) {
    return new SubscriptionDescriptor(
        newId,
        newDatabase,
        name,
        connection,
        publications,
        false,
        slot.renamed(null),
        options.skipping(Lsn.NONE),
        revision + 1,
        comment);
  }

  /// Omits the connection string.
  @Override
  public String toString() {
    return "subscription " + name;
  }
}
