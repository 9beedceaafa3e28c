package io.halcyon.sql.memory;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.tenant.PoolShare;
import io.halcyon.core.tenant.Quota;
import io.halcyon.core.tenant.TenantAccount;
import io.halcyon.sql.error.SqlError;

/// One tenant's access to the pools that its statements use.
///
/// @param overdrafts for aggregate states that cannot spill and get no memory from `rows`
record TenantMemory(
    TenantAccount account,
    PoolShare rows,
    PoolShare computedValues,
    PoolShare overdrafts,
    SpillSpace space) {

  /// Fails if a share's last refusal was for a limit on the tenant's memory.
  ///
  /// @param use what the memory was for
  /// @throws SqlError 53200
  static void requireWithinQuota(PoolShare share, String use) {
    Quota quota = share.exceededQuota();
    if (quota != null) {
      throw new SqlError(SqlState.OUT_OF_MEMORY, "memory use exceeds " + quota.description())
          .withDetail(
              "The limit covers all of its sessions on this router. More was needed for %s."
                  .formatted(use))
          .withHint(
              "Read fewer rows at once, drop temporary tables, close cursors, or ask a superuser"
                  + " to raise the limit.");
    }
  }
}
