package io.halcyon.txn.record;

import io.halcyon.core.runtime.Lists;
import java.util.List;

/// The intents of one large prepare, which are stored and resolved as one record.
///
/// @param writes at least one, in strictly ascending key order; only keys and values are stored
public record IntentBatch(TxnRef txn, long preparedAt, List<Write> writes) {
  public IntentBatch {
    writes = List.copyOf(writes);
    if (writes.isEmpty() || !Write.ascend(writes)) {
      throw new IllegalArgumentException("a batch needs writes in ascending key order");
    }
  }

  public BatchHeader header() {
    int bytes = 0;
    for (Write write : writes) {
      Value value = write.value();
      bytes += write.key().bytes().length + (value == null ? 0 : value.bytes().length);
    }
    return new BatchHeader(
        txn, preparedAt, writes.getFirst().key(), writes.getLast().key(), writes.size(), bytes);
  }

  public List<Intent> intents() {
    Key first = writes.getFirst().key();
    return Lists.map(
        writes, write -> new Intent(write.key(), txn, preparedAt, write.value(), first));
  }
}
