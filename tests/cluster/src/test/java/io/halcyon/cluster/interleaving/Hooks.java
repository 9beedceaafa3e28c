package io.halcyon.cluster.interleaving;

import io.halcyon.core.runtime.Randomness;
import java.lang.classfile.CodeBuilder;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Gives a run the waits, threads and randomness of the production code. Outside its [Scheduler]'s
/// control, each hook does what the call that it replaces does. Thread-safe.
public final class Hooks {
  private static final long POLL_NANOS = 1_000_000;
  private static volatile @Nullable Hooks current;

  private final Scheduler scheduler;
  private final long seed;
  private final AtomicLong coordinators = new AtomicLong();
  private final AtomicLong notifications = new AtomicLong();

  // One for each calling method, so that a draw that only a JVM's first run makes shifts no other.
  private final Map<String, RandomGenerator> generators = new HashMap<>();

  private Hooks(Scheduler scheduler, long seed) {
    this.scheduler = scheduler;
    this.seed = seed;
  }

  static void install(Scheduler scheduler, long seed) {
    current = new Hooks(scheduler, seed);
  }

  static List<Site> sites() {
    String randomness = "core.runtime.Randomness";
    String leases = "sql.engine.catalog.LeaseEnvironment$1";
    String sequences = "sql.engine.sequence.Sequences$WaitQueue";
    Class<?> threads = Thread.Builder.OfVirtual.class;
    return List.of(
        Site.calls("router.txn.BlockingTxnClient", CompletableFuture.class, "get", "get"),
        Site.calls("router.dispatch.BlockingShardClient", CompletableFuture.class, "get", "get"),
        Site.calls("cluster.TestNodes", CompletableFuture.class, "join", "join"),
        Site.calls("router.sql.EventLoopTimeouts", LockSupport.class, "parkNanos", "park"),
        Site.calls("sql.engine.transaction.StartTimeOrder", LockSupport.class, "parkNanos", "park"),
        Site.calls("core.testing.Eventually", LockSupport.class, "parkNanos", "poll"),
        Site.calls("sql.engine.lock.LockWaitTimeout", CountDownLatch.class, "await", "await"),
        Site.calls("sql.engine.catalog.CatalogCache", ReentrantLock.class, "tryLock", "tryLock"),
        Site.calls(sequences, Object.class, "wait", "awaitNotification"),
        Site.calls(sequences, Object.class, "notifyAll", "notifyWaiters"),
        Site.calls(leases, ReentrantLock.class, "lock", "lock"),
        Site.calls(leases, threads, "start", "start"),
        Site.calls("sql.storage.LeaseRenewer", threads, "start", "start"),
        Site.calls("sql.storage.LeaseRenewer", Semaphore.class, "tryAcquire", "tryAcquire"),
        Site.calls("sql.storage.LeaseRenewer", LockSupport.class, "parkNanos", "park"),
        Site.calls(
            "router.audit.AuditWriter", CompletableFuture.class, "completeOnTimeout", "noTimeout"),
        Site.calls("router.access.Access", ReentrantLock.class, "lock", "lock"),
        Site.calls("router.access.Access", threads, "start", "start"),
        Site.calls("sql.catalog.store.StatisticsCache", threads, "start", "start"),
        Site.calls("sql.catalog.store.StorageAccount", threads, "start", "start"),
        Site.calls(randomness, SecureRandom.class, "nextBytes", "nextBytes"),
        Site.calls(randomness, SecureRandom.class, "nextLong", "nextLong"),
        Site.calls(randomness, ThreadLocalRandom.class, "nextLong", "nextLong"),
        Site.calls(randomness, ThreadLocalRandom.class, "nextInt", "nextInt"),
        Site.atStartOf(
            "router.txn.Transactions",
            "nextCoordinator",
            code -> Site.call(code, Hooks.class, "nextCoordinator").lreturn()),
        // The machine's load must not stretch timeouts.
        Site.atStartOf("core.hlc.SystemClock", "reportStalls", CodeBuilder::return_));
  }

  public static <T> T get(CompletableFuture<T> future)
      throws InterruptedException, ExecutionException {
    Scheduler.ofThread().ifPresent(turns -> turns.await(future::isDone));
    return future.get();
  }

  public static <T> T join(CompletableFuture<T> future) {
    Scheduler.ofThread().ifPresent(turns -> turns.await(future::isDone));
    return future.join();
  }

  public static void park(long nanos) {
    Scheduler.ofThread()
        .ifPresentOrElse(turns -> turns.sleep(nanos), () -> LockSupport.parkNanos(nanos));
  }

  /// Replaces a pause whose length depends on real time.
  public static void poll(long nanos) {
    park(Scheduler.ofThread().isPresent() ? POLL_NANOS : nanos);
  }

  public static boolean await(CountDownLatch latch, long time, TimeUnit unit)
      throws InterruptedException {
    Scheduler.ofThread()
        .ifPresent(turns -> turns.await(() -> latch.getCount() == 0, unit.toNanos(time)));
    return latch.await(Scheduler.ofThread().isPresent() ? 0 : time, unit);
  }

  public static boolean tryAcquire(Semaphore permits, long time, TimeUnit unit)
      throws InterruptedException {
    Scheduler.ofThread()
        .ifPresent(turns -> turns.await(() -> permits.availablePermits() > 0, unit.toNanos(time)));
    return permits.tryAcquire(Scheduler.ofThread().isPresent() ? 0 : time, unit);
  }

  @SuppressWarnings("WaitNotInLoop") // the caller loops
  public static void awaitNotification(Object monitor, long millis) throws InterruptedException {
    Optional<Scheduler> turns = Scheduler.ofThread();
    if (turns.isEmpty()) {
      monitor.wait(millis);
      return;
    }
    AtomicLong notifications = current().notifications;
    long before = notifications.get();
    turns.orElseThrow().awaitIn(monitor, () -> notifications.get() != before);
  }

  public static void notifyWaiters(Object monitor) {
    current().notifications.incrementAndGet();
    monitor.notifyAll();
  }

  /// A thread waits for the audit log within its turn, however slow the machine is.
  public static <T> CompletableFuture<T> noTimeout(
      CompletableFuture<T> future, T value, long time, TimeUnit unit) {
    return Scheduler.ofThread().isPresent() ? future : future.completeOnTimeout(value, time, unit);
  }

  @SuppressWarnings("LockNotBeforeTry") // the caller unlocks
  public static void lock(ReentrantLock lock) {
    if (!lock.isHeldByCurrentThread()) {
      Scheduler.ofThread().ifPresent(turns -> turns.await(() -> !lock.isLocked()));
    }
    lock.lock();
  }

  public static boolean tryLock(ReentrantLock lock, long time, TimeUnit unit)
      throws InterruptedException {
    if (!lock.isHeldByCurrentThread()) {
      Scheduler.ofThread()
          .ifPresent(turns -> turns.await(() -> !lock.isLocked(), unit.toNanos(time)));
    }
    return lock.tryLock(Scheduler.ofThread().isPresent() ? 0 : time, unit);
  }

  public static Thread start(Thread.Builder.OfVirtual builder, Runnable work) {
    Scheduler scheduler = current().scheduler;
    return scheduler.isInControl() ? scheduler.start(builder, work) : builder.start(work);
  }

  /// The product counts coordinators for the whole JVM.
  public static long nextCoordinator() {
    return current().coordinators.incrementAndGet();
  }

  public static void nextBytes(SecureRandom real, byte[] bytes) {
    current().generator(real).nextBytes(bytes);
  }

  public static long nextLong(SecureRandom real) {
    return current().generator(real).nextLong();
  }

  public static long nextLong(ThreadLocalRandom real, long bound) {
    return current().generator(real).nextLong(bound);
  }

  public static int nextInt(ThreadLocalRandom real, int bound) {
    return current().generator(real).nextInt(bound);
  }

  private static Hooks current() {
    return Objects.requireNonNull(current, "no run has begun");
  }

  private synchronized RandomGenerator generator(RandomGenerator real) {
    if (!scheduler.isInControl()) {
      return real;
    }
    List<String> own = List.of(Hooks.class.getName(), Randomness.class.getName());
    StackWalker.StackFrame caller =
        StackWalker.getInstance()
            .walk(frames -> frames.filter(frame -> !own.contains(frame.getClassName())).findFirst())
            .orElseThrow();
    return generators.computeIfAbsent(
        caller.getClassName() + "." + caller.getMethodName(),
        method -> Randomness.seeded(31 * seed + method.hashCode()));
  }
}
