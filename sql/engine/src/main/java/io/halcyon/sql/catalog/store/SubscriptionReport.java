package io.halcyon.sql.catalog.store;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.SubscriptionDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.value.Lsn;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A subscription as it is reported to users.
///
/// @param job its latest job; null if it has had none lately
/// @param running whether a process holds that job's lease
/// @param tables those that still exist
public record SubscriptionReport(
    SubscriptionDescriptor definition,
    SubscriptionProgress progress,
    @Nullable Job job,
    boolean running,
    List<SubscribedTable> tables) {
  /// The services of a session that has access to the state of subscriptions.
  public interface Listing {
    /// Returns the subscriptions of all databases in a catalog. Only a superuser gets the texts of
    /// errors.
    List<SubscriptionReport> subscriptions(CatalogSnapshot catalog);
  }

  /// What a subscription is doing.
  public enum State {
    DISABLED,
    STARTING,
    COPYING,
    /// It has copied its tables, and is not meant to follow yet.
    COPIED,
    FOLLOWING,
    RETRYING,
    STOPPED
  }

  /// Reads the state of a catalog's subscriptions.
  ///
  /// @param withValues whether errors may quote rows
  public static List<SubscriptionReport> all(
      Storage storage, CatalogSnapshot catalog, boolean withValues) {
    CatalogSnapshot whole = catalog.whole();
    List<SubscriptionDescriptor> definitions = whole.ofKind(SubscriptionDescriptor.class);
    return definitions.isEmpty()
        ? List.of()
        : storage.readSnapshot(
            snapshot -> Lists.map(definitions, each -> read(snapshot, whole, each, withValues)));
  }

  private static SubscriptionReport read(
      StorageReads snapshot,
      CatalogSnapshot catalog,
      SubscriptionDescriptor definition,
      boolean withValues) {
    SubscriptionProgress progress = SubscriptionStore.progress(snapshot, definition.id());
    SubscriptionProgress.Problem problem = progress.errors().current();
    Job job = SubscriptionStore.job(snapshot, definition.id());
    JobRun run = job == null || job.end() != null ? null : JobStore.run(snapshot, job.id());
    return new SubscriptionReport(
        definition,
        problem == null || withValues ? progress : progress.withProblem(problem.withoutValues()),
        job,
        run != null && run.until() >= snapshot.readTimestamp(),
        Lists.filter(
            SubscriptionStore.tables(snapshot, definition.id()),
            each -> catalog.find(each.table()) instanceof TableDescriptor));
  }

  /// Returns the error that keeps the subscription from progressing, or null. After a change of the
  /// definition, an error counts only if it recurs.
  public SubscriptionProgress.@Nullable Problem problem() {
    Job.End end = job == null || !definition.enabled() ? null : job.end();
    Job.StoredError ofJob = end == null ? null : end.problem();
    if (end != null && ofJob != null) {
      long micros = Calendar.ofUnixMillis(HlcTimestamp.millisOf(end.timestamp()));
      return new SubscriptionProgress.Problem(
          definition.revision(),
          false,
          ofJob.sqlState(),
          ofJob.message(),
          null,
          null,
          Lsn.NONE,
          micros);
    }
    SubscriptionProgress.Problem problem = progress.errors().current();
    return problem == null || (definition.enabled() && problem.revision() != definition.revision())
        ? null
        : problem;
  }

  public State state() {
    SubscriptionProgress.Problem problem = problem();
    if (!definition.enabled()) {
      return State.DISABLED;
    }
    if (problem != null) {
      return problem.temporary() ? State.RETRYING : State.STOPPED;
    }
    boolean copied = tables.stream().allMatch(SubscribedTable::copied);
    if (copied && !definition.options().follow()) {
      return State.COPIED;
    }
    if (!running || progress.revision() != definition.revision()) {
      return State.STARTING;
    }
    return copied ? State.FOLLOWING : State.COPYING;
  }
}
