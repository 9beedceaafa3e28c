package io.halcyon.router.kv;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.memory.MemoryPool;
import io.halcyon.core.tenant.FairShare;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.router.dispatch.AdmissionGate;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Limits the operations and bytes in flight through this router. Excess requests are shed at once,
/// not queued. Bulk work is shed first, then new requests. Transactions in progress are shed last,
/// because other transactions wait for their locks. Thread-safe and lock-free.
///
/// A role that holds little is admitted beyond the point where others are shed, by the rule of
/// {@link FairShare}.
public final class Admission {
  /// The fractions of the limits below which each kind of work is admitted.
  private static final double BULK_FRACTION = 0.5;

  private static final double NEW_FRACTION = 0.875;
  private static final double IN_PROGRESS_FRACTION = 0.96875;

  private static final int BYTES_PER_RETRY_DELAY = 64 << 10;

  private final AdmissionConfig config;
  private final AtomicLong operations = new AtomicLong();
  private final MemoryPool memory;
  // One entry for each role that has sent a request.
  private final Map<Tenant, Held> tenants = new ConcurrentHashMap<>();
  private final AdmissionGate gate;

  /// What one tenant has in flight.
  private record Held(AtomicLong operations, AtomicLong bytes) {
    void add(int count, int size) {
      operations.addAndGet(count);
      bytes.addAndGet(size);
    }
  }

  public Admission(AdmissionConfig config, AdmissionGate gate) {
    this.gate = gate;
    this.config = config;
    this.memory = new MemoryPool(config.bytesMax());
  }

  /// Admits a new operation. If it is admitted, the caller must call {@link #release(int)} once
  /// with the same size.
  ///
  /// @return null if admitted, otherwise the failure
  public @Nullable Failure admit(int size) {
    return admitNew(size, NEW_FRACTION);
  }

  /// Like {@link #admit(int)}, for a tenant. The caller must call {@link #release(Tenant, int)}.
  public @Nullable Failure admit(Tenant tenant, int size) {
    Held held = heldBy(tenant);
    if (held == null) {
      return admit(size);
    }
    return counted(held, size, admitNew(size, isWithinShare(held, size) ? 1 : NEW_FRACTION));
  }

  /// Like {@link #admitInProgress(int)}, for a tenant. One that holds more than its share leaves a
  /// small reserve.
  public @Nullable Failure admitInProgress(Tenant tenant, int size) {
    Held held = heldBy(tenant);
    if (held == null) {
      return admitInProgress(size);
    }
    Failure refused = isWithinShare(held, size) ? null : checkBelow(IN_PROGRESS_FRACTION, size);
    return counted(held, size, refused == null ? admitInProgress(size) : refused);
  }

  /// Returns null for callers without a role, who cannot be told apart.
  private @Nullable Held heldBy(Tenant tenant) {
    if (tenant.role() <= 0) {
      return null;
    }
    Held held = tenants.get(tenant);
    return held != null
        ? held
        : tenants.computeIfAbsent(tenant, _ -> new Held(new AtomicLong(), new AtomicLong()));
  }

  private boolean isWithinShare(Held held, int size) {
    return isWithinShare(config.operationsMax(), operations.get() + 1, held.operations.get() + 1)
        && isWithinShare(config.bytesMax(), memory.bytes() + size, held.bytes.get() + size);
  }

  /// Key-value callers have no database, so each role counts as one.
  private static boolean isWithinShare(long capacity, long ofAll, long ofRole) {
    return FairShare.admits(capacity, capacity - ofAll, ofRole, ofRole, false);
  }

  private static @Nullable Failure counted(Held held, int size, @Nullable Failure refused) {
    if (refused == null) {
      held.add(1, size);
    }
    return refused;
  }

  /// Like {@link #admit(int)}, for low-priority work such as a restore.
  public @Nullable Failure admitBulk(int size) {
    return admitNew(size, BULK_FRACTION);
  }

  private @Nullable Failure admitNew(int size, double fraction) {
    Failure closed = gate.checkNew();
    if (closed != null) {
      return closed;
    }
    Failure refused = checkBelow(fraction, size);
    return refused == null ? admitInProgress(size) : refused;
  }

  private @Nullable Failure checkBelow(double fraction, int size) {
    if (operations.get() >= fraction * config.operationsMax()) {
      return overloaded(operations.get() + " operations", size);
    }
    return memory.bytes() >= fraction * config.bytesMax()
        ? overloaded(memory.bytes() + " bytes", size)
        : null;
  }

  private Failure overloaded(String what, int size) {
    // The cost of a rejection is proportional to the request's size.
    Duration retryAfter =
        config.retryAfter().multipliedBy(Math.max(1, size / BYTES_PER_RETRY_DELAY));
    return new Failure.Overloaded("the router has " + what + " in flight", retryAfter);
  }

  /// Admits a request of work that is already in progress. This also succeeds during shutdown, so
  /// that the work can finish.
  ///
  /// @return null if admitted, otherwise the failure
  public @Nullable Failure admitInProgress(int size) {
    if (operations.incrementAndGet() > config.operationsMax()) {
      operations.decrementAndGet();
      return overloaded(config.operationsMax() + " operations", size);
    }
    if (!memory.tryReserve(size)) {
      operations.decrementAndGet();
      return overloaded(config.bytesMax() + " bytes", size);
    }
    return null;
  }

  /// Releases the capacity of an admitted operation.
  public void release(int size) {
    memory.release(size);
    operations.decrementAndGet();
  }

  /// Releases the capacity of a tenant's operation.
  public void release(Tenant tenant, int size) {
    Held held = heldBy(tenant);
    if (held != null) {
      held.add(-1, -size);
    }
    release(size);
  }

  /// Returns how many operations are in flight.
  public long operations() {
    return operations.get();
  }

  /// Returns how many bytes of requests are in flight.
  public long bytes() {
    return memory.bytes();
  }
}
