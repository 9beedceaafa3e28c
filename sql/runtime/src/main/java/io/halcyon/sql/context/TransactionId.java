package io.halcyon.sql.context;

import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The id of a session's current transaction, which is allocated when it is first asked for. Owned
/// by the session's thread.
public final class TransactionId {
  private @Nullable Long value;
  private boolean assigned;

  /// Returns the id.
  ///
  /// @param reusable tests whether a replay may receive the id of an earlier attempt
  public long assign(LongPredicate reusable, LongSupplier allocation) {
    long known =
        value != null && (assigned || reusable.test(value)) ? value : allocation.getAsLong();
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
