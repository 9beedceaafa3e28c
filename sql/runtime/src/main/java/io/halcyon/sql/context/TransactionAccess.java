package io.halcyon.sql.context;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.Lsn;
import org.jspecify.annotations.Nullable;

/// What functions and system columns ask of the statement's transaction.
public interface TransactionAccess {
  /// The lowest `xid` that has no special meaning in PostgreSQL.
  long FIRST_XID = 3;

  /// Returns the id of the current transaction.
  ///
  /// @param always whether a transaction that has neither an id nor writes gets one, instead of
  ///   null
  @Nullable Long id(boolean always);

  /// Returns the transaction's packed read timestamp, and pins the transaction to it.
  long pinSnapshot();

  /// Returns `xmin` or `xmax` of a row, given its stored value.
  long rowVersion(long table, Bytes stored, boolean xmax);

  /// Returns `xmin` of the rows of system catalogs. It increases with every change of the catalog.
  long catalogVersion();

  /// Returns whether the current transaction has written the rows that have this `xmin`.
  boolean isOwnRowVersion(long xmin);

  /// Returns the hash by which a `ctid` tells a row from others that have had its key.
  long rowDigest(long table, Bytes stored);

  /// Implements `pg_logical_emit_message`.
  Lsn emitMessage(boolean transactional, String prefix, Bytes content);

  /// Raises the error of an earlier insert whose checks are pending. Call it before an effect that
  /// a rollback would not undo.
  void flushInserts();

  /// Refuses every call, and has no inserts.
  TransactionAccess NONE =
      new TransactionAccess() {
        @Override
        public @Nullable Long id(boolean always) {
          throw SqlError.unsupported("a transaction ID outside of a session");
        }

        @Override
        public void flushInserts() {}

        @Override
        public long pinSnapshot() {
          throw SqlError.unsupported("a snapshot outside of a session");
        }

        @Override
        public long rowVersion(long table, Bytes stored, boolean xmax) {
          throw SqlError.unsupported("a system column outside of a session");
        }

        @Override
        public long catalogVersion() {
          throw SqlError.unsupported("a system column outside of a session");
        }

        @Override
        public boolean isOwnRowVersion(long xmin) {
          return false;
        }

        @Override
        public long rowDigest(long table, Bytes stored) {
          throw SqlError.unsupported("a system column outside of a session");
        }

        @Override
        public Lsn emitMessage(boolean transactional, String prefix, Bytes content) {
          throw SqlError.unsupported("a logical decoding message outside of a transaction");
        }
      };
}
