package io.halcyon.sql.context;

import io.halcyon.sql.catalog.TableStatistics;
import io.halcyon.sql.error.SqlError;
import org.jspecify.annotations.Nullable;

/// The sizes, statistics and consistency of stored data.
public interface StorageInspection {
  /// Which part of a relation is measured.
  enum Measured {
    ITSELF,
    INDEXES,
    BOTH
  }

  /// Returns the approximate size of a relation in bytes; null if the size or the relation is
  /// unknown.
  @Nullable Long bytesOf(long relation, Measured what);

  /// Returns the approximate size of a database's tables in bytes; null for an unknown OID.
  ///
  /// @param which the database's name or OID
  @Nullable Long databaseBytes(Object which);

  /// Like {@link #databaseBytes}, for a tablespace's tables in all databases.
  @Nullable Long tablespaceBytes(Object which);

  /// Returns the statistics from a table's last analysis, without checking privileges; null if
  /// there are none.
  @Nullable TableStatistics statistics(long table);

  /// Compares the committed contents of an index with those of its table.
  ///
  /// @throws SqlError XX002 if they differ
  void checkIndex(long oid);

  /// Resets the error counts of a subscription, or with null those of all.
  void resetSubscriptionStatistics(@Nullable Long oid);

  /// Returns a name for a sequence's storage that differs in each restored or copied database.
  String origin(long sequence);

  /// Has no storage: knows no relation, and refuses the other calls.
  StorageInspection NONE =
      new StorageInspection() {
        @Override
        public @Nullable Long bytesOf(long relation, Measured what) {
          return null;
        }

        @Override
        public @Nullable Long tablespaceBytes(Object which) {
          throw SqlError.unsupported("the size of a tablespace outside of a session");
        }

        @Override
        public @Nullable Long databaseBytes(Object which) {
          throw SqlError.unsupported("the size of the database outside of a session");
        }

        @Override
        public @Nullable TableStatistics statistics(long table) {
          return null;
        }

        @Override
        public String origin(long sequence) {
          throw SqlError.unsupported("scheduling outside of a session");
        }

        @Override
        public void checkIndex(long oid) {
          throw SqlError.unsupported("checking an index outside of a session");
        }

        @Override
        public void resetSubscriptionStatistics(@Nullable Long oid) {
          throw SqlError.unsupported("pg_stat_reset_subscription_stats here");
        }
      };
}
