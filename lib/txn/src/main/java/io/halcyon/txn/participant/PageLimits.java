package io.halcyon.txn.participant;

/// Limits the work that a participant does in one step.
///
/// @param inlineKeys a call with more keys, spans or checks reads the state asynchronously
/// @param pageKeys the number of keys in a page of validation or resolution
/// @param indexedKeys how many unbatched intents of one transaction the leader keeps in memory
public record PageLimits(int inlineKeys, int pageKeys, int indexedKeys) {
  public static final PageLimits DEFAULT = new PageLimits(256, 2048, 65_536);

  public PageLimits {
    if (inlineKeys < 1 || pageKeys < 1 || indexedKeys < 0) {
      throw new IllegalArgumentException(
          "inlineKeys and pageKeys must be positive, indexedKeys not negative");
    }
  }
}
