package io.halcyon.txn.coordinator;

/// What an attempt has asked of its anchor, and so whether a request in flight may still commit it.
/// Each transition returns the next state, and throws an `IllegalStateException` if it is illegal.
enum CommitRequests {
  /// No commit request was sent.
  NONE,
  /// All that were sent are equal, so a lasting rejection of one holds for its duplicates.
  ONE_VARIANT,
  /// They differ, so only an abort record stops them all.
  SEVERAL_VARIANTS,
  /// None can succeed.
  REFUSED;

  /// Returns whether a commit may still happen unless an abort is recorded.
  boolean mayStillCommit() {
    return this == ONE_VARIANT || this == SEVERAL_VARIANTS;
  }

  /// @param altered whether the request differs from the previous one
  CommitRequests send(boolean altered) {
    return switch (this) {
      case NONE -> ONE_VARIANT;
      case ONE_VARIANT, SEVERAL_VARIANTS -> altered ? SEVERAL_VARIANTS : this;
      case REFUSED -> throw new IllegalStateException("a refused commit cannot be requested again");
    };
  }

  /// Other transactions have committed versions of keys that the attempt read or wrote.
  CommitRequests reject() {
    return this == ONE_VARIANT ? REFUSED : this;
  }

  /// The anchor has stored an abort.
  CommitRequests abort() {
    if (this == NONE) {
      throw new IllegalStateException("an abort is awaited only after a commit request");
    }
    return REFUSED;
  }
}
