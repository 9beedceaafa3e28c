package io.halcyon.txn.participant;

import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Value;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The first intents of a span.
///
/// @param resume the key of the next intent; null if there is none
record IntentPage(List<Intent> intents, @Nullable Key resume) {
  private static final long BYTES_MAX = 512 << 10;

  /// The approximate size of an intent, excluding its keys and its value.
  private static final int OVERHEAD_BYTES = 64;

  static IntentPage read(Stream<Intent> stored, int keysMax) {
    List<Intent> intents = new ArrayList<>();
    long bytes = 0;
    for (Iterator<Intent> all = stored.iterator(); all.hasNext(); ) {
      Intent intent = all.next();
      if (intents.size() == keysMax || bytes >= BYTES_MAX) {
        return new IntentPage(intents, intent.key());
      }
      intents.add(intent);
      bytes += bytes(intent);
    }
    return new IntentPage(intents, null);
  }

  static long bytes(Intent intent) {
    Value value = intent.value();
    return bytesOfKeys(intent) + (value == null ? 0 : value.bytes().length);
  }

  static long bytesOfKeys(Intent intent) {
    return (long) OVERHEAD_BYTES
        + intent.key().bytes().length
        + intent.txn().anchor().bytes().length;
  }
}
