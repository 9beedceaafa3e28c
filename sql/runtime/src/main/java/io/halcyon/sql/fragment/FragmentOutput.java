package io.halcyon.sql.fragment;

import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.bytes.RowsCodec;
import io.halcyon.sql.encoding.OutOfLineValues;
import io.halcyon.sql.evaluate.GroupStates;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Encodes the output of a {@link FragmentRun}: batches of rows, or groups. If the run skipped rows
/// with {@linkplain OutOfLineValues out-of-line values}, `0 | length | their keys` comes first.
/// Stateless.
public final class FragmentOutput {
  private FragmentOutput() {}

  /// @param keys each prefixed with its length
  static byte[] of(ByteSink keys, ByteSink evaluated) {
    if (keys.length() == 0) {
      return evaluated.toBytes();
    }
    ByteSink out = new ByteSink();
    out.unsigned(0);
    out.unsigned(keys.length());
    out.append(keys);
    out.append(evaluated);
    return out.toBytes();
  }

  /// Passes the keys of the skipped rows to a callback, and returns the rest of the output.
  public static ByteSource open(byte[] output, Consumer<byte[]> skippedKeys) {
    ByteSource in = new ByteSource(output);
    // No batch is empty, and nothing follows if there are no groups.
    if (output.length > 1 && output[0] == 0) {
      in.skip(1);
      for (ByteSource keys = in.slice((int) in.unsigned()); keys.remaining() > 0; ) {
        skippedKeys.accept(keys.slice((int) keys.unsigned()).rest());
      }
    }
    return in;
  }

  /// Decodes the rows. No batch is empty.
  public static List<Batch> rows(Fragment fragment, ByteSource in) {
    List<Batch> batches = new ArrayList<>();
    while (in.remaining() > 0) {
      batches.add(RowsCodec.read(fragment.types(), in));
    }
    return batches;
  }

  /// Decodes partial groups and merges them into `into`.
  public static void groups(ByteSource in, GroupStates into) {
    for (long left = in.unsigned(); left > 0; left--) {
      StateCodec.readGroup(in, into);
    }
  }
}
