package io.halcyon.backup.rpc;

import io.halcyon.core.backup.RecordReader;
import io.halcyon.proto.v1.BeginTablesRequest;
import io.halcyon.proto.v1.BeginTablesResponse;
import io.halcyon.proto.v1.FinishTablesRequest;
import io.halcyon.proto.v1.KeepTablesRequest;

/// What a restore asks of a cluster.
///
/// Every method blocks and may throw {@link io.halcyon.core.failure.HalcyonException}. Thread-safe.
public interface Loads extends Exports {
  BeginTablesResponse beginTables(BeginTablesRequest request);

  void keepTables(KeepTablesRequest request);

  void finishTables(FinishTablesRequest request);

  /// Starts loading records with distinct keys.
  ///
  /// @param first whether no SQL key among them has been loaded with another value
  Load load(boolean first) throws InterruptedException;

  /// A load in progress. Used by one thread.
  interface Load extends AutoCloseable {
    /// Adds a record; blocks while too many are in flight.
    void add(RecordReader record) throws InterruptedException;

    /// Waits until everything is committed; returns how many records were written.
    long finish() throws InterruptedException;

    @Override
    void close();
  }
}
