package io.halcyon.sql.engine.spread;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.IdSet;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableMove;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.MoveSlots;
import io.halcyon.sql.catalog.store.PendingMoves;
import io.halcyon.sql.engine.catalog.CatalogCache;
import io.halcyon.sql.engine.schemachange.Jobs;
import io.halcyon.sql.engine.spread.SpreadPolicy.Decision;
import io.halcyon.sql.engine.transaction.ModificationCounts;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.monitor.Counter;
import io.halcyon.sql.monitor.LocalStatistics;
import io.halcyon.sql.storage.ReadsAndWrites;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies the {@link SpreadPolicy} periodically, and starts the jobs that it calls for. Every
/// router runs one, which checks the groups that it has seen change. It sends no request while SQL
/// is idle and no move is due (docs/internals/colocation.md#the-policy).
///
/// One thread runs the checks; any thread may call the other methods.
public final class Spreader implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Spreader.class);

  private static final String QUEUED = "it waits for its turn after other tables";

  /// Every this many checks with SQL in use cover all groups, whose writers may have failed.
  private static final int CHECKS_PER_FULL_CHECK = 40;

  /// Checks take at most the time divided by this.
  private static final int TIME_PART = 20;

  /// Nodes are asked for their load if this router reads or writes this part of a hot group's rate.
  private static final int BUSY_PART = 20;

  private final Storage storage;
  private final CatalogCache catalogs;
  private final ModificationCounts modifications;
  private final LocalStatistics statistics;
  private final Jobs jobs;
  private final SpreadSettings settings;
  private final SpreadPolicy policy;
  private final PhysicalClock clock;
  private final HotGroups hotGroups;
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile boolean used;

  // The state of the checks. `due` has the groups to check, and keeps those that have moves to
  // make.
  private final Set<Integer> due = new HashSet<>();
  private CatalogSnapshot known = new CatalogSnapshot(0, List.of());
  // The ids of the tables of each group in `known`.
  private final Map<Integer, IdSet> groups = new HashMap<>();
  private long checksInUse;
  private long accesses;
  private boolean mayHaveEntries;

  public Spreader(
      Storage storage,
      CatalogCache catalogs,
      ModificationCounts modifications,
      LocalStatistics statistics,
      Jobs jobs,
      SpreadSettings settings,
      PhysicalClock clock) {
    this.storage = storage;
    this.catalogs = catalogs;
    this.modifications = modifications;
    this.statistics = statistics;
    this.jobs = jobs;
    this.settings = settings;
    this.policy = new SpreadPolicy(settings);
    this.clock = clock;
    this.hotGroups = new HotGroups(statistics);
  }

  /// Records that SQL is in use. Never blocks.
  public void onUse() {
    if (!used) {
      used = true;
    }
  }

  /// Starts the thread that runs the checks, unless the settings turn them off. Never blocks.
  ///
  /// @param loads asks the nodes for the load of all groups
  public void start(Supplier<List<GroupLoad>> loads) {
    if (settings.interval().isPositive()) {
      Thread.ofVirtual().name("halcyon-sql-spreader").start(() -> run(loads));
    }
  }

  private void run(Supplier<List<GroupLoad>> loads) {
    long pause = settings.interval().toNanos();
    try {
      while (!closed.await(pause, TimeUnit.NANOSECONDS)) {
        long since = clock.monotonicNanos();
        try {
          check(loads);
        } catch (HalcyonException | SqlError e) {
          log.atDebug().addKeyValue("problem", e.getMessage()).log("table sizes were not checked");
        }
        long took = Math.min(clock.monotonicNanos() - since, settings.interval().toNanos());
        pause = Math.max(settings.interval().toNanos(), TIME_PART * took);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Runs one check. Blocks, but does not wait for the jobs that it may start.
  public void check(Supplier<List<GroupLoad>> loads) {
    boolean inUse = used;
    used = false;
    Set<Integer> written = modifications.takeWritten();
    if (!inUse
        && written.isEmpty()
        && due.isEmpty()
        && catalogs.cached().version() == known.version()) {
      var _ = hotGroups.update(List.of(), known, this::tablesOf);
      return;
    }
    adopt(due.isEmpty() ? catalogs.cached() : catalogs.current());
    written.forEach(id -> markDue(known, id));
    boolean full = inUse && checksInUse++ % CHECKS_PER_FULL_CHECK == 0;
    if (full) {
      due.addAll(groups.keySet());
    }
    List<GroupLoad> hot = isBusy() ? Lists.filter(loads.get(), policy::isHot) : List.of();
    Map<Integer, HotGroups.Hot> lasting = hotGroups.update(hot, known, this::tablesOf);
    due.addAll(lasting.keySet());
    List<Decision> decisions = new ArrayList<>();
    Set<Integer> unfinished = new HashSet<>();
    for (int group : due) {
      List<Decision> own = decide(group, lasting.get(group));
      decisions.addAll(own);
      if (Lists.any(own, decision -> decision.heldBack().isEmpty())) {
        unfinished.add(group);
      }
    }
    if (!decisions.isEmpty()
        || (!due.isEmpty()
            && (mayHaveEntries || (full && storage.mayHave(PendingMoves.prefix()))))) {
      apply(decisions);
    }
    due.retainAll(unfinished);
  }

  /// A restore, a bulk load and a move all change the catalog.
  private void adopt(CatalogSnapshot catalog) {
    if (catalog.version() == known.version()) {
      return;
    }
    CatalogSnapshot earlier = known;
    known = catalog.whole();
    for (int id : known.changedIds(earlier)) {
      markDue(earlier, id);
      markDue(known, id);
      setMember(earlier.find(id), false);
      setMember(known.find(id), true);
    }
  }

  private void setMember(@Nullable Descriptor object, boolean present) {
    if (object instanceof TableDescriptor table && table.colocated() && !table.partitioned()) {
      groups.compute(
          table.colocationGroup(),
          (_, old) -> {
            IdSet ids = (old == null ? IdSet.EMPTY : old).with(List.of(table.id()), present);
            return ids.isEmpty() ? null : ids;
          });
    }
  }

  private void markDue(CatalogSnapshot catalog, int id) {
    if (catalog.find(id) instanceof TableDescriptor table && table.colocated()) {
      due.add(table.colocationGroup());
    }
  }

  private List<TableDescriptor> tablesOf(int group) {
    return groups.getOrDefault(group, IdSet.EMPTY).stream().map(known::table).toList();
  }

  private boolean isBusy() {
    long before = accesses;
    accesses =
        statistics.total(
            List.of(Counter.ROWS_FETCHED, Counter.INSERTED, Counter.UPDATED, Counter.DELETED));
    double perSecond = (accesses - before) * 1e9 / settings.interval().toNanos();
    return !groups.isEmpty() && perSecond * BUSY_PART >= settings.keyRate();
  }

  private List<Decision> decide(int group, HotGroups.@Nullable Hot hot) {
    List<TableDescriptor> tables = tablesOf(group);
    if (tables.isEmpty()) {
      return List.of();
    }
    GroupSurvey survey = new GroupSurvey(storage, known, settings);
    return policy.decide(
        survey.of(tables, hot == null ? Map.of() : hot.keyShares()),
        hot == null ? null : hot.load());
  }

  private void apply(List<Decision> decisions) {
    List<Decision> ordered = inFairOrder(decisions);
    for (Decision decision : storage.transact(transaction -> record(transaction, ordered))) {
      // Another router may just have moved the table.
      TableDescriptor table = known.table(decision.table());
      if (table.equals(catalogs.current().find(table.id()))) {
        CatalogSnapshot database = known.in(known.databaseOf(table));
        mayHaveEntries |=
            jobs.startMove(
                table,
                MoveReport.nameOf(table, known),
                moveOf(decision),
                Job.Submitter.ofOwner(table, database, clock.wallMillis()));
      }
    }
  }

  /// Puts first the database whose last move is oldest. Each keeps the order of its own decisions.
  private List<Decision> inFairOrder(List<Decision> decisions) {
    Map<Integer, Long> lastMoves = new HashMap<>();
    known
        .lookups()
        .movedTables()
        .forEach(table -> {
          TableMove move = table.lastMove();
          if (move != null) {
            lastMoves.merge(known.databaseOf(table), move.millis(), Math::max);
          }
        });
    return decisions.stream()
        .sorted(Comparator.comparing(each -> lastMoves.getOrDefault(databaseOf(each), 0L)))
        .toList();
  }

  private int databaseOf(Decision decision) {
    return known.databaseOf(known.table(decision.table()));
  }

  /// Stores the decisions that are held back or must wait, removes obsolete entries, and returns
  /// the decisions for which a job may start now.
  private List<Decision> record(ReadsAndWrites transaction, List<Decision> decisions) {
    List<PendingMoves.Entry> pending = PendingMoves.all(transaction);
    Map<Integer, PendingMoves.Entry> entries = new HashMap<>();
    pending.forEach(entry -> entries.put(entry.table(), entry));
    mayHaveEntries = !entries.isEmpty() || !decisions.isEmpty();
    MoveSlots slots = new MoveSlots(pending, transaction);
    List<Decision> ready = new ArrayList<>();
    for (Decision decision : decisions) {
      PendingMoves.Entry entry = entries.remove(decision.table());
      if (entry != null && isRecent(entry, transaction)) {
        continue;
      }
      String heldBack = decision.heldBack().isEmpty() ? QUEUED : decision.heldBack();
      if (decision.heldBack().isEmpty() && slots.tryTake(decision.table(), databaseOf(decision))) {
        ready.add(decision);
      } else if (entry == null
          || entry.job() != 0
          || entry.move().cause() != decision.cause()
          || !entry.heldBack().equals(heldBack)) {
        PendingMoves.put(
            transaction, new PendingMoves.Entry(decision.table(), moveOf(decision), 0, heldBack));
      }
    }
    for (PendingMoves.Entry entry : entries.values()) {
      boolean checked =
          !(known.find(entry.table()) instanceof TableDescriptor table && table.colocated())
              || due.contains(table.colocationGroup());
      if (checked && !isRecent(entry, transaction)) {
        PendingMoves.remove(transaction, entry.table());
      }
    }
    return ready;
  }

  /// Returns whether an entry's job is running, or must not be repeated yet.
  private boolean isRecent(PendingMoves.Entry entry, StorageReads transaction) {
    Job job = entry.jobIn(transaction);
    if (job == null) {
      return false;
    }
    Job.End end = job.end();
    return end == null
        || transaction.readTimestamp() - end.timestamp()
            < HlcTimestamp.packMillis(settings.retryAfter().toMillis());
  }

  private TableMove moveOf(Decision decision) {
    return new TableMove(decision.cause(), decision.reason(), clock.millis());
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
