package io.halcyon.sql.subscription;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.Lsn;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One replication connection to the database that a subscription reads.
///
/// Calls block, and throw {@link io.halcyon.sql.error.SqlError} with the source's SQLSTATE, or with
/// 08006 if the connection fails. Owned by one thread at a time, except {@link #close} and {@link
/// #bytesReceived}.
public interface Source extends AutoCloseable {
  /// Creates sources. Thread-safe.
  interface Factory {
    /// For an engine that has no network.
    Factory NONE =
        (_, _) -> {
          throw SqlError.unsupported("connecting to a publisher from this process");
        };

    /// Returns a source that has not connected yet.
    ///
    /// @param applicationName used unless the connection string has one
    Source create(ConnectionString connection, String applicationName);
  }

  /// A table as some publications together publish it.
  ///
  /// @param rowFilter a condition in the source's SQL; null for all rows
  /// @param rowsEstimated negative if unknown
  record Table(
      String schema,
      String name,
      boolean partitioned,
      List<String> columns,
      @Nullable String rowFilter,
      long rowsEstimated) {
    public Table {
      columns = List.copyOf(columns);
    }
  }

  /// The output of a slot. Owned by one thread.
  interface Changes {
    /// Returns the next message of `pgoutput`; null if none has arrived.
    ///
    /// @throws SqlError 42704 at the position from which a publication is missing
    @Nullable ByteBuffer poll();

    /// Between two transactions, returns the LSN below which all commits have been returned.
    Lsn position();

    /// Returns the time up to which {@link #position} includes all commits; 0 if that is unknown,
    /// as while the source works through a backlog. Both times are in microseconds since 2000.
    long positionMicros(long nowMicros);

    /// Lets the source discard what is below an LSN, and asks it for a keepalive message.
    void confirm(Lsn lsn);
  }

  void connect();

  /// Returns the identifier of the source's cluster, within which LSNs are comparable.
  String systemId();

  /// Returns the names of the database's publications.
  List<String> publications();

  List<Table> tables(List<String> publications);

  /// Creates a permanent slot, and returns the LSN at which its changes begin.
  Lsn createSlot(String name);

  /// Drops a slot as soon as it is not in use. Returns false if it does not exist.
  boolean dropSlot(String name);

  /// Returns the LSN up to which a slot has been confirmed.
  Lsn confirmedPosition(String slot);

  /// Fixes the snapshot for the rest of the connection. Returns an LSN: the snapshot contains
  /// exactly the transactions whose finish LSN is below it.
  Lsn beginSnapshot();

  /// Passes the published rows of a table to a consumer, in the text format of `COPY`.
  ///
  /// @throws SqlError 40001 if DDL has made the table unreadable at the snapshot
  void copy(Table table, Consumer<byte[]> data);

  /// Starts reading the transactions whose finish LSN is at least `from`. No other call may follow.
  Changes follow(String slot, List<String> publications, Lsn from);

  /// Returns how many bytes have arrived, including keepalive messages.
  long bytesReceived();

  /// Ends the connection, and makes the call in progress fail. Never blocks.
  @Override
  void close();
}
