package io.halcyon.cli.transfer;

import java.io.IOException;

/// A source of pairs to import. Not thread-safe.
public interface PairSource extends Records, AutoCloseable {
  /// Returns how much has been read, from 0 to 1; negative if it is not known.
  double fraction();

  @Override
  void close() throws IOException;
}
