package io.halcyon.router.replication;

import static java.util.Objects.requireNonNull;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.proto.v1.HistoryProtection;
import io.halcyon.router.activity.OpenSession;
import io.halcyon.router.watch.Watches;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.TablespaceDescriptor;
import io.halcyon.sql.catalog.store.CatalogIndex;
import io.halcyon.sql.catalog.store.StoredSlot;
import io.halcyon.sql.catalog.store.StoredSlot.State;
import io.halcyon.sql.context.ReplicationSlots;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.engine.transaction.SqlFailureTranslator;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.session.Timeouts;
import io.halcyon.sql.storage.KeyWatch;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.value.Lsn;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The cluster's replication slots, as this router's sessions use them. A slot is a stored record
/// and a history protection. Thread-safe; blocks.
public final class Slots implements ReplicationSlots, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Slots.class);
  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(30);
  private static final int NAME_CHARS_MAX = 63;

  /// Less than the lease of a slot that is being created.
  private static final Duration CLOSING_WAIT = Duration.ofSeconds(45);

  /// How long a slot with a live reader is awaited. A client that reconnects can be faster than the
  /// router that releases its slot.
  private static final Duration RELEASE_WAIT = Duration.ofSeconds(2);

  private static final Duration RELEASE_POLL = Duration.ofMillis(50);

  private final DistributedSqlEngine engine;
  private final Storage storage;
  private final SlotDecoder.Sources sources;
  private final SlotTable table;
  private final SlotProtections protections;
  private final PhysicalClock clock;
  private final CountDownLatch closed = new CountDownLatch(1);

  /// The temporary slots by process id and name. Only a session's own thread uses its map.
  private final Map<Integer, Map<String, HeldSlot>> temporary = new ConcurrentHashMap<>();

  public Slots(
      DistributedSqlEngine engine,
      Storage storage,
      Watches watches,
      SlotProtections protections,
      Timeouts timeouts,
      Duration lease) {
    this.engine = engine;
    this.storage = storage;
    this.sources = new SlotDecoder.Sources(engine, storage, watches);
    this.table = new SlotTable(storage, timeouts, lease);
    this.protections = protections;
    this.clock = protections.clock();
  }

  SlotDecoder.Sources sources() {
    return sources;
  }

  /// Starts removing what dead routers and dropped databases leave behind.
  public void start() {
    Thread.ofVirtual().name("halcyon-slots").start(this::sweepPeriodically);
  }

  @Override
  public Lsn current() {
    return translated(() -> Lsn.after(engine.now()));
  }

  @Override
  public List<Slot> list() {
    return translated(() -> {
      SlotTable.Listing listing = table.list();
      CatalogSnapshot catalog = engine.catalog();
      return listing.slots().stream()
          .filter(slot -> exists(slot, listing.timestamp(), catalog))
          .map(slot -> describe(slot, listing.timestamp()))
          .toList();
    });
  }

  private static boolean exists(StoredSlot slot, long timestamp, CatalogSnapshot catalog) {
    return slot.existsAt(timestamp) && catalog.find(slot.databaseId()) != null;
  }

  private Slot describe(StoredSlot slot, long timestamp) {
    HistoryProtection protection = protections.find(slot);
    StoredSlot.Holder holder = slot.holderAt(timestamp);
    return new Slot(
        slot.name(),
        slot.databaseId(),
        slot.state() == State.TEMPORARY,
        slot.twoPhase(),
        slot.confirmed(),
        protection == null && slot.state() != State.CREATING,
        protection == null ? 0 : protection.getExpiresMillis(),
        holder == null ? null : holder.reader());
  }

  @Override
  public Lsn create(Request request, int processId) {
    requireValid(request);
    return translated(() -> {
      sweep();
      long token = Randomness.identity();
      long begun = clock.monotonicNanos();
      Reader reader = Reader.of(processId);
      StoredSlot slot = table.create(request, token, reader);
      boolean complete = false;
      try {
        protections.protect(slot);
        awaitClosed(slot.confirmed().timestamp(), begun);
        if (request.temporary()) {
          HeldSlot held = hold(table.save(slot.in(State.TEMPORARY), token, reader), begun);
          temporary.computeIfAbsent(processId, _ -> new HashMap<>()).put(slot.name(), held);
        } else {
          var _ = table.save(slot.in(State.PERSISTENT), token, null);
        }
        complete = true;
      } finally {
        if (!complete) {
          cleanUp(slot.name(), () -> remove(slot.name(), token));
        }
      }
      return slot.confirmed();
    });
  }

  /// Waits until no shard accepts a commit at or below a timestamp. An open transaction could
  /// otherwise commit at its snapshot, and be missing from the stream. The watched keys do not
  /// exist, so no transaction delays this.
  private void awaitClosed(long timestamp, long begunNanos) {
    List<byte[]> prefixes =
        IntStream.concat(
                IntStream.of(0),
                engine.catalog().tablespaces().all().stream().mapToInt(TablespaceDescriptor::group))
            .mapToObj(group -> CatalogIndex.SCRATCH.keyIn(group).toBytes())
            .toList();
    try (KeyWatch watch = storage.watch(prefixes, timestamp)) {
      var _ =
          watch.next(
              timestamp + 1,
              () -> {
                if (clock.monotonicNanos() - begunNanos > CLOSING_WAIT.toNanos()) {
                  throw new HalcyonException(
                      new Failure.Unavailable(
                          "setting the position of a replication slot needs all shards"));
                }
              });
    }
  }

  private void requireValid(Request request) {
    String name = request.name();
    if (!name.matches("[a-z0-9_]+") || name.length() > NAME_CHARS_MAX) {
      String problem =
          name.isEmpty()
              ? "is too short"
              : name.length() > NAME_CHARS_MAX ? "is too long" : "contains invalid character";
      throw new SqlError(
              name.length() > NAME_CHARS_MAX ? SqlState.NAME_TOO_LONG : SqlState.INVALID_NAME,
              "replication slot name \"%s\" %s".formatted(name, problem))
          .withHint("A name has 1 to 63 lower case letters, digits and underscores.");
    }
    if (!request.plugin().equals(PLUGIN)) {
      throw SqlError.unsupported("the output plugin \"%s\"".formatted(request.plugin()))
          .withHint("Use " + PLUGIN + ".");
    }
  }

  @Override
  public void drop(String name, int processId) {
    HeldSlot own = temporaryOf(processId, name);
    var _ =
        whenReleased(name, () -> remove(name, own == null ? Randomness.identity() : own.token()));
    if (own != null) {
      own.stop();
      requireNonNull(temporary.get(processId)).remove(name);
    }
  }

  private StoredSlot remove(String name, long token) {
    StoredSlot slot = table.remove(name, token);
    cleanUp(name, () -> protections.release(SlotProtections.nameOf(slot)));
    return slot;
  }

  @Override
  public Lsn advance(String name, Lsn target, int processId) {
    if (target.equals(Lsn.NONE)) {
      throw new SqlError(SqlState.INVALID_PARAMETER_VALUE, "invalid target WAL LSN");
    }
    HeldSlot held = acquire(name, Reader.of(processId));
    try {
      Lsn reached = target.min(current().max(held.confirmed()));
      if (reached.compareTo(held.confirmed()) < 0) {
        throw new SqlError(
            SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
            "cannot advance replication slot to %s, minimum is %s"
                .formatted(reached, held.confirmed()));
      }
      return translated(() -> {
        awaitClosed(reached.timestamp(), clock.monotonicNanos());
        held.confirm(reached);
        held.save();
        return reached;
      });
    } finally {
      release(held, processId);
    }
  }

  @Override
  public List<Message> read(Read read, SessionContext session) {
    int processId = session.services().identity().processId();
    HeldSlot held = acquire(read.name(), Reader.of(processId));
    try {
      held.requireDatabase(read.databaseId());
      return cancellable(cancelled -> collect(read, held, session, cancelled));
    } catch (HalcyonException e) {
      throw readFailure(read.name(), e);
    } finally {
      release(held, processId);
    }
  }

  private List<Message> collect(
      Read read, HeldSlot held, SessionContext session, BooleanSupplier cancelled) {
    Lsn end = Lsn.after(read.upTo().min(current()).timestamp());
    try (MemoryBudget budget = engine.memory().statement(cancelled)) {
      CollectedChanges changes = new CollectedChanges(read, end, session, budget);
      Lsn reached = changes.collect(sources, held);
      if (read.confirms()) {
        held.confirm(reached);
        held.save();
      }
      return changes.messages();
    }
  }

  static SqlError readFailure(String slot, HalcyonException e) {
    return e.failure() instanceof Failure.OutOfRange
        ? SlotProtections.lost(slot)
        : SqlFailureTranslator.toSqlError(e);
  }

  /// Makes a session the only reader of a slot, until {@link #release}.
  ///
  /// @throws SqlError 42704 if there is no such slot, 55006 if another session holds it, 55000 if
  ///   it is lost
  HeldSlot acquire(String name, Reader reader) {
    HeldSlot own = temporaryOf(reader.processId(), name);
    HeldSlot held =
        own != null
            ? own
            : whenReleased(
                name,
                () -> {
                  long begun = clock.monotonicNanos();
                  return hold(table.acquire(name, Randomness.identity(), reader), begun);
                });
    try {
      if (translated(() -> protections.find(held.slot()) == null)) {
        throw SlotProtections.lost(name);
      }
    } catch (SqlError e) {
      release(held, reader.processId());
      throw e;
    }
    return held;
  }

  /// Stores a slot's position, and frees the slot unless it is temporary.
  void release(HeldSlot held, int processId) {
    held.report(Reader.of(processId));
    cleanUp(
        held.slot().name(), held.slot().state() == State.TEMPORARY ? held::save : held::release);
  }

  /// Drops the temporary slots of a session that has ended.
  public void onSessionEnd(int processId) {
    Map<String, HeldSlot> own = temporary.remove(processId);
    if (own != null) {
      own.forEach((name, held) -> {
        held.stop();
        cleanUp(name, () -> remove(name, held.token()));
      });
    }
  }

  private @Nullable HeldSlot temporaryOf(int processId, String name) {
    return temporary.getOrDefault(processId, Map.of()).get(name);
  }

  private HeldSlot hold(StoredSlot slot, long acquiredNanos) {
    HeldSlot held = new HeldSlot(slot, acquiredNanos, table, protections);
    held.start();
    return held;
  }

  /// Repeats work while a slot is busy. A reader that does not renew its lease has lost its router,
  /// so the end of that lease is awaited.
  private <R> R whenReleased(String name, Supplier<R> work) {
    return cancellable(cancelled -> whenReleased(name, work, cancelled));
  }

  private <R> R whenReleased(String name, Supplier<R> work, BooleanSupplier cancelled) {
    long begun = clock.monotonicNanos();
    StoredSlot.Holder first = null;
    while (!cancelled.getAsBoolean()) {
      try {
        return translated(work);
      } catch (SqlError e) {
        if (!e.sqlState().equals(SqlState.OBJECT_IN_USE)) {
          throw e;
        }
        StoredSlot.Holder holder = translated(() -> table.holder(name));
        first = first == null ? holder : first;
        boolean live = holder != null && !Objects.equals(holder, first);
        Duration patience = live ? RELEASE_WAIT : table.lease().plus(RELEASE_WAIT);
        if (clock.monotonicNanos() - begun > patience.toNanos()) {
          throw e;
        }
        LockSupport.parkNanos(RELEASE_POLL.toNanos());
      }
    }
    throw SqlError.cancelled();
  }

  /// Runs work that can ask whether the session's statement has been cancelled.
  private static <R> R cancellable(Function<BooleanSupplier, R> work) {
    AtomicBoolean cancelled = new AtomicBoolean();
    return OpenSession.awaitCancellable(
        () -> work.apply(cancelled::get), () -> cancelled.set(true));
  }

  private static <R> R translated(Supplier<R> work) {
    try {
      return work.get();
    } catch (HalcyonException e) {
      throw SqlFailureTranslator.toSqlError(e);
    }
  }

  /// Runs a step whose failure is repaired later, by the end of a lease or by {@link #sweep}.
  private static void cleanUp(String slot, Runnable step) {
    try {
      step.run();
    } catch (HalcyonException | SqlError e) {
      log.atInfo()
          .addKeyValue("slot", slot)
          .addKeyValue("problem", e.getMessage())
          .log("a replication slot was not released cleanly");
    }
  }

  private void sweepPeriodically() {
    try {
      while (!closed.await(SWEEP_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
        if (!protections.names().isEmpty()) {
          cleanUp("all", this::sweep);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Removes the slots that have ended, and the protections without a slot. A slot is stored before
  /// its protection, so the protections are read first.
  private void sweep() {
    Set<String> orphans = new HashSet<>(protections.names());
    SlotTable.Listing listing = table.list();
    CatalogSnapshot catalog = engine.catalog();
    for (StoredSlot slot : listing.slots()) {
      if (exists(slot, listing.timestamp(), catalog) || !table.removeUnchanged(slot)) {
        orphans.remove(SlotProtections.nameOf(slot));
      }
    }
    orphans.forEach(protections::release);
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
