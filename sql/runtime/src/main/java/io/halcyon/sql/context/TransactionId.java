package io.halcyon.sql.context;

import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The id of a session's current transaction, which is allocated when it is first asked for. Owned
/// by the session's thread.
public final class TransactionId {
  private @Nullable Long value;
  private boolean assigned;

  /// Returns the id. A replay receives that of the earlier attempts.
  public long assign(LongSupplier allocation) {
    long known = value == null ? allocation.getAsLong() : value;
    value = known;
    assigned = true;
    return known;
  }

  /// Returns whether the current attempt has asked for the id.
  public boolean isAssigned() {
    return assigned;
  }

  public void onReplay() {
    assigned = false;
  }

  public void onTransactionEnd() {
    value = null;
    assigned = false;
  }
}
