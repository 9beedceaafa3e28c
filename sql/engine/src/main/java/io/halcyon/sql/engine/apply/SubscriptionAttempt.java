package io.halcyon.sql.engine.apply;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.SubscriptionDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.SubscribedTable;
import io.halcyon.sql.catalog.store.SubscriptionProgress;
import io.halcyon.sql.catalog.store.SubscriptionStore;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.subscription.ChangeStream;
import io.halcyon.sql.subscription.Source;
import io.halcyon.sql.value.Lsn;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/// One connection of a subscription's job to its source, under one definition. It either copies the
/// tables that have not been copied, or follows the slot. Owned by the job's thread.
final class SubscriptionAttempt {
  private final CommitFence fence;
  private final SubscriptionDescriptor subscription;
  private final CatalogSnapshot catalog;
  private final SubscriptionProgress progress;
  private final List<SubscribedTable> tables;
  private final List<TableDescriptor> uncopied = new ArrayList<>();
  private final PhysicalClock clock;

  /// Reads the subscription's state.
  ///
  /// @param catalog the subscription's database
  SubscriptionAttempt(CommitFence fence, CatalogSnapshot catalog, PhysicalClock clock) {
    this.fence = fence;
    this.subscription = fence.subscription();
    this.catalog = catalog;
    this.clock = clock;
    int id = subscription.id();
    this.progress = fence.storage().readSnapshot(now -> SubscriptionStore.progress(now, id));
    this.tables = fence.storage().readSnapshot(now -> SubscriptionStore.tables(now, id));
    for (SubscribedTable each : tables) {
      if (!each.copied() && catalog.find(each.table()) instanceof TableDescriptor table) {
        uncopied.add(table);
      }
    }
  }

  boolean copies() {
    return !uncopied.isEmpty();
  }

  /// Returns when all tables are copied, or when `stopped` holds.
  ///
  /// @param streams starts to read the slot at a position
  void run(
      Source source,
      Function<Lsn, ChangeStream> streams,
      ApplySession session,
      BooleanSupplier stopped) {
    String slot = Objects.requireNonNull(subscription.slot().name());
    var origin =
        new SubscriptionProgress.Origin(source.systemId(), subscription.slot().generation());
    Lsn confirmed = source.confirmedPosition(slot);
    requireContinuity(origin, slot, confirmed);
    if (copies()) {
      copy(source, session);
      return;
    }
    Map<Integer, SubscribedTable> byId = new HashMap<>();
    tables.forEach(each -> byId.put(each.table(), each));
    // A slot that a user has named may be ahead. No position below its own may be stored then.
    Lsn start = progress.applied().position().max(confirmed);
    try (ChangeStream stream = streams.apply(start)) {
      new StreamFollower(fence, new ChangeApplier(session, byId), stream, origin, progress, clock)
          .run(stopped);
    }
  }

  /// The source itself would silently skip transactions in both cases.
  private void requireContinuity(SubscriptionProgress.Origin origin, String slot, Lsn confirmed) {
    SubscriptionProgress.Origin known = progress.origin();
    if (known != null && !known.systemId().equals(origin.systemId())) {
      throw new SqlError(
              SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
              "the publisher is not the system that the subscription has read so far")
          .withHint("Correct the connection string, or drop the subscription and create it again.");
    }
    Lsn position = progress.applied().position();
    if (origin.equals(known) && !position.isNone() && confirmed.compareTo(position) > 0) {
      throw new SqlError(
              SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
              "replication slot \"%s\" is at %s, but the subscription has applied only up to %s"
                  .formatted(slot, confirmed, position))
          .withDetail("The slot was advanced, created again or read by another client.")
          .withHint(
              "To continue without the transactions in between, name the slot again with ALTER"
                  + " SUBSCRIPTION ... SET (slot_name = ...).");
    }
  }

  private void copy(Source source, ApplySession session) {
    Lsn snapshotLsn = source.beginSnapshot();
    Map<List<String>, Source.Table> published = new HashMap<>();
    source
        .tables(subscription.publications())
        .forEach(each -> published.put(List.of(each.schema(), each.name()), each));
    for (TableDescriptor table : uncopied) {
      String schema = catalog.schemaName(table.schema());
      Source.Table from = published.get(List.of(schema, table.name()));
      if (from == null) {
        throw ApplyFailure.of(
                new SqlError(
                        SqlState.UNDEFINED_TABLE,
                        "table \"%s.%s\" is no longer published".formatted(schema, table.name()))
                    .withHint("Run ALTER SUBSCRIPTION ... REFRESH PUBLICATION."))
            .in(schema + "." + table.name(), null);
      }
      new TableCopy(fence, session, from, snapshotLsn, clock).run(source, table);
    }
  }
}
