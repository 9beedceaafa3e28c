package io.halcyon.sql.engine.subscription;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.ObjectKind;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.SubscriptionStatement;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.SubscriptionDescriptor;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.SubscribedTable;
import io.halcyon.sql.catalog.store.SubscriptionProgress;
import io.halcyon.sql.catalog.store.SubscriptionStore;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.ddl.subscription.SubscriptionOptions;
import io.halcyon.sql.engine.schemachange.Jobs;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.subscription.Source;
import io.halcyon.sql.subscription.Watchdog;
import io.halcyon.sql.value.Lsn;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finishes a DDL statement on a subscription after its catalog edit: lists the published tables,
/// creates or drops the slot, and stores the state and the job in the statement's transaction.
/// Owned by the session's thread.
///
/// @param cancelled whether the statement has been cancelled; called by other threads too
public record SubscriptionSetup(
    Sources sources,
    Jobs jobs,
    EngineTransaction transaction,
    SessionContext session,
    BooleanSupplier cancelled) {
  private static final Logger log = LoggerFactory.getLogger(SubscriptionSetup.class);
  private static final Duration CLEANUP_MAX = Duration.ofSeconds(30);

  /// Does nothing for a statement on anything else.
  ///
  /// @param before the catalog before the statement
  public void complete(Statement statement, CatalogSnapshot before) {
    if (statement instanceof SubscriptionStatement change) {
      complete(change);
    } else if (statement instanceof ObjectStatement.Drop drop
        && drop.kind() == ObjectKind.SUBSCRIPTION) {
      String name = ((ObjectRef.Named) drop.objects().getFirst()).name().last();
      SubscriptionDescriptor dropped = SubscriptionDescriptor.find(before, name);
      if (dropped != null) {
        drop(dropped);
      }
    }
  }

  private void complete(SubscriptionStatement statement) {
    SubscriptionDescriptor subscription =
        Objects.requireNonNull(
            SubscriptionDescriptor.find(transaction.snapshot(), statement.name()));
    SubscriptionOptions options = SubscriptionOptions.of(statement);
    boolean creates = statement instanceof SubscriptionStatement.Create;
    if (creates && !options.connects()) {
      notice(
          SqlState.WARNING,
          "tables were not subscribed, you will have to run ALTER SUBSCRIPTION ... REFRESH"
              + " PUBLICATION to subscribe the tables");
    } else if (creates
        || statement instanceof SubscriptionStatement.Refresh
        || (statement instanceof SubscriptionStatement.ChangePublications && options.refreshes())) {
      atSource(
          subscription,
          source -> {
            warnOfMissingPublications(subscription, source);
            refreshTables(subscription, source, options.copiesData());
            if (creates && options.createsSlot()) {
              createSlot(subscription, source);
            }
          });
    }
    if (subscription.enabled()) {
      SubscriptionStore.ensureJob(
          transaction.storage(),
          subscription,
          Job.Submitter.of(session, transaction.snapshot(), subscription.database()));
      transaction.onEnd(jobs::adoptOrphansSoon);
    }
  }

  private void atSource(SubscriptionDescriptor subscription, Consumer<Source> work) {
    try (Watchdog watchdog = Watchdog.start(cancelled)) {
      sources.with(subscription, watchdog, work);
    } catch (SqlError e) {
      throw cancelled.getAsBoolean() ? SqlError.cancelled() : e;
    }
  }

  private void warnOfMissingPublications(SubscriptionDescriptor subscription, Source source) {
    List<String> existing = source.publications();
    List<String> missing =
        Lists.map(
            Lists.filter(subscription.publications(), name -> !existing.contains(name)),
            name -> "\"" + name + "\"");
    if (!missing.isEmpty()) {
      notice(
          SqlState.WARNING,
          missing.size() == 1
              ? "publication %s does not exist on the publisher".formatted(missing.getFirst())
              : "publications %s do not exist on the publisher"
                  .formatted(String.join(", ", missing)));
    }
  }

  /// Makes the subscription's tables the published ones. Those that it has already keep their
  /// state.
  private void refreshTables(
      SubscriptionDescriptor subscription, Source source, boolean copiesData) {
    StorageTransaction store = transaction.storage();
    Set<Integer> unpublished = new HashSet<>();
    SubscriptionStore.tables(store, subscription.id())
        .forEach(each -> unpublished.add(each.table()));
    for (Source.Table published : source.tables(subscription.publications())) {
      int table =
          TargetTables.require(transaction.snapshot(), published.schema(), published.name()).id();
      if (!unpublished.remove(table)) {
        SubscriptionStore.putTable(
            store,
            subscription.id(),
            new SubscribedTable(table, !copiesData, Lsn.NONE, 0, 0, published.rowsEstimated()));
      }
    }
    unpublished.forEach(table -> SubscriptionStore.removeTable(store, subscription.id(), table));
  }

  private void createSlot(SubscriptionDescriptor subscription, Source source) {
    String slot = Objects.requireNonNull(subscription.slot().name());
    var origin =
        new SubscriptionProgress.Origin(source.systemId(), subscription.slot().generation());
    var start = new SubscriptionProgress.Applied(source.createSlot(slot), 0, 0, 0, 0, 0);
    transaction.onEnd(() -> dropSlotUnlessCommitted(subscription, slot));
    SubscriptionStore.putProgress(
        transaction.storage(),
        subscription.id(),
        SubscriptionProgress.NONE.advanced(0, origin, start));
    notice(
        SqlState.SUCCESSFUL_COMPLETION,
        "created replication slot \"%s\" on publisher".formatted(slot));
  }

  /// A slot without a subscription would fill the source's disk, and fail the statement's retry.
  private void dropSlotUnlessCommitted(SubscriptionDescriptor subscription, String slot) {
    PhysicalClock clock = transaction.timeout().clock();
    long begun = clock.monotonicNanos();
    try (Watchdog watchdog =
        Watchdog.start(() -> clock.monotonicNanos() - begun > CLEANUP_MAX.toNanos())) {
      if (transaction
          .engineStorage()
          .readSnapshot(now -> SubscriptionStore.definition(now, subscription.id()) == null)) {
        sources.with(subscription, watchdog, source -> source.dropSlot(slot));
      }
    } catch (SqlError | HalcyonException e) {
      log.atWarn()
          .addKeyValue("subscription", subscription.name())
          .addKeyValue("slot", slot)
          .addKeyValue("problem", e.getMessage())
          .log("if the subscription was not created, drop its slot on the publisher");
    }
  }

  private void drop(SubscriptionDescriptor subscription) {
    String slot = subscription.slot().name();
    if (slot != null) {
      try {
        atSource(subscription, source -> dropSlot(subscription, source, slot));
      } catch (SqlError e) {
        throw e.withHint(
            "Use ALTER SUBSCRIPTION ... DISABLE to disable the subscription, and then use ALTER"
                + " SUBSCRIPTION ... SET (slot_name = NONE) to disassociate it from the slot.");
      }
      // The job has a new owner, and its old one may have committed until then.
      transaction.catalog().advanceSnapshot();
    }
    SubscriptionStore.remove(transaction.storage(), subscription.id());
  }

  /// The slot is in use for as long as the job runs, so the statement takes the job's lease. If the
  /// statement fails, the lease expires and the job continues.
  private void dropSlot(SubscriptionDescriptor subscription, Source source, String slot) {
    Job job =
        transaction
            .engineStorage()
            .<@Nullable Job>readSnapshot(now -> SubscriptionStore.job(now, subscription.id()));
    try (var _ = job == null ? null : jobs.seize(job.id())) {
      notice(
          SqlState.SUCCESSFUL_COMPLETION,
          source.dropSlot(slot)
              ? "dropped replication slot \"%s\" on publisher".formatted(slot)
              : "replication slot \"%s\" does not exist on publisher, skipping".formatted(slot));
    }
  }

  private void notice(String sqlState, String message) {
    session.services().notices().send(new SqlError(sqlState, message));
  }
}
