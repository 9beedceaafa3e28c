package io.halcyon.cli.kv;

import io.halcyon.cli.output.Row;
import io.halcyon.client.Entry;
import io.halcyon.client.Fence;
import io.halcyon.client.WriteOptions;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that make a write conditional on a lock, and request the previous value.
final class WriteOptionsMixin {
  @Option(
      names = "--fence",
      paramLabel = "NAME:TOKEN",
      description = "Write only while the lock NAME is held under TOKEN.")
  private @Nullable String fence;

  @Option(names = "--previous", description = "Show what was there before.")
  private boolean previous;

  WriteOptions options(KvOptions options) {
    return new WriteOptions(
        0, Optional.ofNullable(fence).map(typed -> fence(typed, options)), previous);
  }

  static Fence fence(String typed, KvOptions options) {
    int colon = typed.lastIndexOf(':');
    try {
      if (colon > 0) {
        return new Fence(typed.substring(0, colon), Long.parseLong(typed.substring(colon + 1)));
      }
    } catch (NumberFormatException e) {
      throw options.wrong("a fencing token is a number: " + typed.substring(colon + 1));
    }
    throw options.wrong("a fence is NAME:TOKEN, as halcyon kv lock acquire prints it: " + typed);
  }

  /// Prints a pair that was replaced.
  static void printPrevious(Entry entry, KvOptions options) {
    Row row = Row.of("kind", "previous");
    options.bytes().add(row, "key", entry.key());
    options.bytes().add(row, "value", entry.value());
    options
        .printer()
        .single(
            row.with("timestamp", entry.timestamp()),
            "was  "
                + options.bytes().show(entry.key())
                + "  "
                + options.bytes().show(entry.value()));
  }
}
