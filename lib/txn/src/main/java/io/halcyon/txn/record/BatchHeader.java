package io.halcyon.txn.record;

/// Describes an {@link IntentBatch} without its writes. The attempt and the first key identify it.
///
/// @param count the number of writes
/// @param bytes the size of their keys and values
public record BatchHeader(TxnRef txn, long preparedAt, Key first, Key last, int count, int bytes) {
  /// Returns the least span that holds the batch's keys. Other keys in it are not locked.
  public Span span() {
    return new Span(first, last.next());
  }
}
