package io.halcyon.sql.storage;

import io.halcyon.core.command.Command;
import io.halcyon.core.command.CommandSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The commands of one transaction (docs/adr/0072): which one its writes get now, and as of which
/// its reads see them. A command's number ends with the nesting depth of its statement, so a write
/// shows whether a statement or one of its functions has made it. Owned by the session's thread.
public final class Commands {
  private static final int DEPTH_BITS = 16;

  private long number;
  private CommandSet readers = CommandSet.EMPTY;
  private @Nullable Command writing;
  private long lastWrite;
  private long reading = Command.LATEST;

  /// Begins a command for the writes of a statement at a depth, and returns its number.
  public long next(int depth) {
    number = (((number >>> DEPTH_BITS) + 1) << DEPTH_BITS) | depth;
    writing = null;
    return number;
  }

  /// Begins another command of the same statement.
  public void next() {
    var _ = next(depth(number));
  }

  public static int depth(long command) {
    return (int) (command & ((1 << DEPTH_BITS) - 1));
  }

  /// Keeps what reads as of a command see, until {@link #release}. The command must be the latest,
  /// or retained already.
  public void retain(long command) {
    readers = readers.with(command);
    writing = null;
  }

  public void release(long command) {
    readers = readers.without(command);
    writing = null;
  }

  /// Returns the command of a write that is issued now.
  public Command writing() {
    if (writing == null) {
      writing = new Command(number, readers);
      lastWrite = number;
    }
    return writing;
  }

  /// Returns whether a command or a later one may have written.
  public boolean hasWrittenSince(long command) {
    return lastWrite >= command;
  }

  /// Performs a write that an earlier command has issued.
  public void writeAs(Command command, Runnable write) {
    writing = command;
    try {
      write.run();
    } finally {
      writing = null;
    }
  }

  /// Returns the command as of which a read sees the writes now.
  public long reading() {
    return reading;
  }

  /// Runs reads as of a command that is retained, or {@link Command#LATEST}.
  public <R extends @Nullable Object> R readAsOf(long command, Supplier<R> reads) {
    long before = reading;
    reading = command;
    try {
      return reads.get();
    } finally {
      reading = before;
    }
  }
}
