package io.halcyon.sql.subscription;

import io.halcyon.sql.value.Lsn;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The decoded output of a slot. Owned by one thread.
public interface ChangeStream extends AutoCloseable {
  /// Returns the next message; null if none arrives in time.
  ///
  /// @throws io.halcyon.sql.error.SqlError after the last message, if the connection has failed or
  ///   is silent
  @Nullable StreamMessage next(Duration wait);

  /// Lets the source discard the transactions below a position, which must be committed.
  void confirm(Lsn lsn);

  @Override
  void close();
}
