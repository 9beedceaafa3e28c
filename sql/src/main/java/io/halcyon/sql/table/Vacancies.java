package io.halcyon.sql.table;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.StorageTransaction;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keys of unique indexes that a statement has taken for vacant without asking, so that its commit
/// has to find them so (docs/adr/0077). Only for a statement that is a transaction by itself: its
/// client hears nothing before the commit. Owned by the session's thread.
public final class Vacancies {
  /// A key that a row is about to take.
  ///
  /// @param taken makes the error for when another has it
  record Wanted(byte[] key, Supplier<SqlError> taken) {}

  private final StorageTransaction transaction;
  private boolean allowed;
  private List<Wanted> presumed = List.of();

  Vacancies(StorageTransaction transaction) {
    this.transaction = transaction;
  }

  /// Lets the next keys be presumed; the transaction has written nothing so far.
  public void allow() {
    allowed = true;
  }

  void forbid() {
    allowed = false;
  }

  /// Returns false if the keys have to be read.
  boolean presume(List<Wanted> wanted) {
    boolean done = allowed && transaction.presumeVacant(Lists.map(wanted, Wanted::key));
    // Later ones may be among the transaction's own.
    allowed = false;
    presumed = done ? wanted : presumed;
    return done;
  }

  /// Returns whether any keys are presumed and have not been looked at since.
  public boolean any() {
    return !presumed.isEmpty();
  }

  /// Looks at the keys after all, and forgets them.
  ///
  /// @param snapshot of another transaction
  /// @return the error for the first that is there; null if none is
  public @Nullable SqlError check(StorageTransaction snapshot) {
    List<Wanted> wanted = presumed;
    presumed = List.of();
    return firstTaken(wanted, snapshot::get);
  }

  /// @param reader returns the values of keys
  static @Nullable SqlError firstTaken(
      List<Wanted> wanted, Function<List<byte[]>, List<byte @Nullable []>> reader) {
    List<byte @Nullable []> found = reader.apply(Lists.map(wanted, Wanted::key));
    for (int i = 0; i < found.size(); i++) {
      if (found.get(i) != null) {
        return wanted.get(i).taken().get();
      }
    }
    return null;
  }
}
