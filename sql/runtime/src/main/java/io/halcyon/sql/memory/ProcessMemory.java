package io.halcyon.sql.memory;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.memory.MemoryReservation;
import io.halcyon.core.tenant.FairPool;
import io.halcyon.core.tenant.FairShare;
import io.halcyon.core.tenant.PoolShare;
import io.halcyon.core.tenant.Quotas;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.core.tenant.TenantAccount;
import io.halcyon.core.tenant.TenantAccounts;
import io.halcyon.core.tenant.WeakValues;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// The memory pools of all statements of the process. What a thread reserves is charged to the
/// tenant for which it works (docs/internals/tenant-pools.md). Thread-safe.
///
/// When the pool for rows is full, operators that can spill are refused and spill to disk. For
/// operators that cannot, the largest statement of the heaviest tenant is cancelled. Its memory
/// counts as free from then on, although the statement only stops at its next batch. Until then,
/// the pool may exceed its limit by at most half.
public final class ProcessMemory {
  /// A tenant that spills in place of a heavier one leaves the pool's limit divided by this.
  private static final int BORROW_DIVISOR = 40;

  /// A cache outside the pools may take its tenant's limit on memory divided by this.
  private static final int CACHE_DIVISOR = 4;

  private final FairPool rows;
  private final FairPool sessionState;
  private final FairPool cachedTables;
  private final FairPool computedValues = new FairPool(2 * ValueLimit.BYTES_MAX);
  private final FairPool overdrafts = new FairPool(ValueLimit.BYTES_MAX);
  private final TenantAccounts accounts = new TenantAccounts();
  private final WeakValues<Tenant, TenantMemory> tenants = new WeakValues<>(this::newTenant);
  private final long statementBytesMax;
  private final SpillSpace space;
  private final Set<MemoryBudget> holders = ConcurrentHashMap.newKeySet();
  private volatile Supplier<Tenant> currentTenant = () -> Tenant.SYSTEM;

  /// @param bytesMax the limit for all statements together
  /// @param statementBytesMax the limit for one statement
  /// @param space the disk space for spilled rows
  public ProcessMemory(long bytesMax, long statementBytesMax, SpillSpace space) {
    this.rows = new FairPool(bytesMax);
    this.sessionState = rows.newSubpool(bytesMax / 2);
    this.cachedTables = rows.newSubpool(bytesMax / 4);
    this.statementBytesMax = statementBytesMax;
    this.space = space;
  }

  /// Starts to tell tenants apart. Until then, all work is the cluster's own.
  ///
  /// @param current supplies the tenant for which the calling thread works
  public void chargeTenants(Supplier<Tenant> current, Quotas.Source quotas) {
    accounts.readQuotasFrom(quotas);
    currentTenant = current;
  }

  /// Returns what each tenant holds, in these pools and in others that charge the same accounts.
  public TenantAccounts accounts() {
    return accounts;
  }

  private TenantMemory newTenant(Tenant tenant) {
    TenantAccount account = accounts.of(tenant);
    return new TenantMemory(
        account,
        rows.memoryOf(account),
        computedValues.memoryOf(account),
        overdrafts.memoryOf(account),
        space.of(account));
  }

  private TenantMemory current() {
    return tenants.get(currentTenant.get());
  }

  /// Opens the budget of a statement.
  ///
  /// @param cancelled polled periodically; if it is true, the statement fails (57014)
  public MemoryBudget statement(BooleanSupplier cancelled) {
    return new MemoryBudget(this, current(), null, cancelled);
  }

  /// Returns what opens the budgets of one session's statements.
  ///
  /// @param spillBytesMax supplies the session's limit on its temporary files
  public Supplier<MemoryBudget> session(BooleanSupplier cancelled, LongSupplier spillBytesMax) {
    SessionSpill spill = new SessionSpill(spillBytesMax);
    return () -> new MemoryBudget(this, current(), spill, cancelled);
  }

  /// Returns how many bytes are reserved.
  public long bytes() {
    return rows.held();
  }

  /// Returns the disk space, as the calling thread's tenant sees it.
  public SpillSpace space() {
    return current().space();
  }

  public long statementBytesMax() {
    return statementBytesMax;
  }

  /// Returns how large a statement of the calling thread's tenant may let a cache grow that no pool
  /// counts.
  public long cacheBytesMax() {
    return Math.min(
        statementBytesMax, current().account().memory().quota().bytesMax() / CACHE_DIVISOR);
  }

  /// Makes a statement that holds rows a candidate for cancellation.
  void addHolder(MemoryBudget statement) {
    holders.add(statement);
  }

  void removeHolder(MemoryBudget statement) {
    holders.remove(statement);
  }

  /// Returns whether a tenant that has exceeded its share of the reserve may have `count` more
  /// bytes, because another holds twice as much. That one then spills when it next grows.
  boolean mayBorrow(PoolShare share, long count) {
    if (!share.pool().fits(count + rows.capacity() / BORROW_DIVISOR)) {
      return false;
    }
    return holders.stream()
        .map(MemoryBudget::rows)
        .anyMatch(other ->
            other.tenant().database() == share.tenant().database()
                ? other.heldByTenant() >= 2 * (share.heldByTenant() + count)
                    && share.pool().fits(count + 2 * rows.capacity() / BORROW_DIVISOR)
                : other.heldByDatabase() >= 2 * (share.heldByDatabase() + count));
  }

  /// Cancels statements of the heaviest tenants until `count` more bytes fit once they have ended.
  ///
  /// @throws SqlError 53200 if the requesting statement is the one to cancel
  synchronized void cancelLargest(MemoryBudget requester, long count) {
    List<MemoryBudget> victims =
        rows.held() + count > rows.capacity() + rows.capacity() / 2
            ? null
            : new MemoryVictims(holders, requester, count).choose();
    if (victims == null) {
      throw exhausted();
    }
    victims.forEach(MemoryBudget::revoke);
  }

  /// Returns the error for the statement that is cancelled.
  SqlError exhausted() {
    return new SqlError(SqlState.OUT_OF_MEMORY, "out of memory for the statements of this router")
        .withDetail(
            "All statements together may hold %d bytes of rows; the largest is canceled, in the database and role that hold the most. %s"
                .formatted(rows.capacity(), FairShare.RESERVE_NOTE))
        .withHint(
            "Retry with fewer concurrent statements, read fewer rows, or raise "
                + "router.sql.memory-bytes-max.");
  }

  /// Returns an empty reservation for what outlives a session's statements. Together these may use
  /// only half of the pool for rows.
  public SessionReservation newSessionReservation(SessionReservation.Use use) {
    return new SessionReservation(() -> sessionState.memoryOf(current().account()), use);
  }

  /// Returns an empty reservation for a cached table. Together they may use a quarter of the pool
  /// for rows.
  ///
  /// @param owner the table's database and owner, whose limit on memory does not count it
  public MemoryReservation newTableCacheReservation(Tenant owner) {
    return cachedTables.shareOf(owner, false).pool().newReservation();
  }
}
