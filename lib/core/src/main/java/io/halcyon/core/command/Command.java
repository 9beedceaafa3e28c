package io.halcyon.core.command;

/// The command of a transaction that issues a write. A read as of a command sees the writes of
/// earlier commands only.
///
/// @param number never lower than that of an earlier write
/// @param readers the commands as of which reads may still follow, besides later ones
public record Command(long number, CommandSet readers) {
  /// The command as of which a read sees all writes.
  public static final long LATEST = Long.MAX_VALUE;

  /// The command of a transaction whose reads are all as of [#LATEST].
  public static final Command NONE = new Command(0, CommandSet.EMPTY);
}
