package io.halcyon.core.command;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// An immutable multiset of command numbers above 0. Adding or removing the highest takes constant
/// time.
public final class CommandSet {
  public static final CommandSet EMPTY = new CommandSet(0, null);

  private final long highest;
  private final CommandSet rest;

  private CommandSet(long highest, @Nullable CommandSet rest) {
    this.highest = highest;
    this.rest = rest == null ? this : rest;
  }

  /// Returns 0 if the set is empty.
  public long highest() {
    return highest;
  }

  /// Returns the commands that are not above one.
  public CommandSet upTo(long command) {
    CommandSet set = this;
    while (set.highest > command) {
      set = set.rest;
    }
    return set;
  }

  public CommandSet with(long command) {
    return replacingUpTo(command, new CommandSet(command, upTo(command)));
  }

  /// Removes one occurrence of a command, if there is any.
  public CommandSet without(long command) {
    CommandSet lower = upTo(command);
    return lower.highest == command ? replacingUpTo(command, lower.rest) : this;
  }

  private CommandSet replacingUpTo(long command, CommandSet lower) {
    if (highest <= command) {
      return lower;
    }
    Deque<Long> higher = new ArrayDeque<>();
    for (CommandSet set = this; set.highest > command; set = set.rest) {
      higher.push(set.highest);
    }
    CommandSet all = lower;
    for (long each : higher) {
      all = new CommandSet(each, all);
    }
    return all;
  }
}
