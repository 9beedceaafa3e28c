package io.halcyon.txn.participant;

/// Limits the work that a participant does in one step.
///
/// @param inlineKeys a call with more keys, spans or checks reads the state asynchronously
/// @param pageKeys the number of keys in a page of validation or resolution
/// @param indexedKeys how many unbatched intents of one transaction the leader keeps in memory
/// @param batchKeys the most keys of an intent batch, which a lookup of one of them reads whole
/// @param entryKeys the most keys of the batches that one log entry resolves, unless it has one
public record PageLimits(
    int inlineKeys, int pageKeys, int indexedKeys, int batchKeys, int entryKeys) {
  public static final PageLimits DEFAULT = new PageLimits(256, 2048, 65_536, 1_000, 6_000);

  public PageLimits {
    if (inlineKeys < 1 || pageKeys < 1 || indexedKeys < 0) {
      throw new IllegalArgumentException(
          "inlineKeys and pageKeys must be positive, indexedKeys not negative");
    }
    if (batchKeys < 1 || entryKeys < batchKeys) {
      throw new IllegalArgumentException("batchKeys must be positive, and at most entryKeys");
    }
  }
}
