package io.halcyon.raftstorage.engine.write;

import io.halcyon.raftstorage.engine.format.MovedRecord;
import io.halcyon.raftstorage.entry.EntryReader;
import java.nio.ByteBuffer;

/// The values of an entry that update store-wide state: its maximum timestamps, its deduplication
/// horizon and its split.
///
/// @param timestamp greatest timestamp of any version or deletion; 0 if there is none
/// @param deletion greatest timestamp of any deletion; 0 if there is none
/// @param forgetBeforeMillis the deduplication horizon that the entry sets; 0 if there is none
/// @param child the shard that the entry splits off; 0 if there is none
/// @param batches whether it stores or resolves an intent batch
record EntrySummary(
    long timestamp, long deletion, long forgetBeforeMillis, int child, boolean batches) {
  /// Scans the entry and leaves it rewound.
  static EntrySummary of(EntryReader entry) {
    long timestamp = 0;
    long deletion = 0;
    long forgetBefore = 0;
    int child = 0;
    boolean batches = false;
    entry.rewind();
    while (entry.next()) {
      switch (entry.kind()) {
        case PUT, LOAD, INGEST -> timestamp = Math.max(timestamp, entry.timestamp());
        case DELETE -> deletion = Math.max(deletion, entry.timestamp());
        case FORGET_BEFORE -> forgetBefore = Math.max(forgetBefore, entry.forgetBeforeMillis());
        case RECORD_PUT -> {
          long written = MovedRecord.timestamp(entry);
          timestamp = Math.max(timestamp, written);
          deletion = MovedRecord.deletes(entry) ? Math.max(deletion, written) : deletion;
        }
        case SPLIT -> child = ByteBuffer.wrap(entry.key()).getInt();
        case BATCH_PUT, BATCH_RESOLVE -> batches = true;
        case OUTCOME,
            PURGE,
            META,
            INTENT_PUT,
            INTENT_REMOVE,
            TXN_PUT,
            TXN_REMOVE,
            REMEMBER,
            RECORD_REMOVE,
            DROP -> {}
      }
    }
    entry.rewind();
    return new EntrySummary(Math.max(timestamp, deletion), deletion, forgetBefore, child, batches);
  }
}
