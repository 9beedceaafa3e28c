package io.halcyon.cli.transfer;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The records of one file format, as pairs.
public interface Records {
  /// Returns the next pair; null at the end.
  ///
  /// @throws io.halcyon.cli.input.InvalidInputException if the record is not of the format
  @Nullable Pair next() throws IOException;

  /// Returns the line, counted from 1, on which the record that was asked for last begins.
  long line();
}
