package io.halcyon.verify.memory;

import io.halcyon.core.failure.Failure;
import io.halcyon.verify.database.Streams;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Streams that read the log of their source.
record MemoryStreams(MemoryDatabase database) implements Streams {
  /// For how many polls a stream with [Defect#STALLED_STREAM] delivers nothing.
  private static final int STALL_POLLS = 150;

  @Override
  public void create() {}

  private List<Long> log(Source source) {
    return database.streamLog(source.name());
  }

  @Override
  public void write(Source source, long value) {
    database.travel();
    database.appendToStreamLog(source.name(), value);
    database.travel();
  }

  @Override
  public boolean hasLoadBalancer() {
    return true;
  }

  @Override
  public Receiver open(Kind kind, boolean balanced) {
    database.travel();
    int length = log(kind.source()).size();
    Receiver receiver =
        new LogReceiver(kind, balanced, kind == Kind.OBSERVER ? Math.max(0, length - 1) : length);
    database.travel();
    return receiver;
  }

  private final class LogReceiver implements Receiver {
    private final Kind kind;
    private final boolean balanced;
    private int position;
    private int polls;

    LogReceiver(Kind kind, boolean balanced, int position) {
      this.kind = kind;
      this.balanced = balanced;
      this.position = position;
    }

    @Override
    public Delivery poll() {
      List<Long> log = log(kind.source());
      polls++;
      if (polls == 1 && database.has(Defect.LATE_START)) {
        position = log.size();
      }
      if (balanced && polls <= STALL_POLLS && database.has(Defect.STALLED_STREAM)) {
        return new Delivery(List.of(), Optional.empty());
      }
      List<Long> values = new ArrayList<>(log.subList(position, log.size()));
      position = log.size();
      values.removeIf(_ -> database.forgetsChange());
      return new Delivery(
          values,
          polls == 100 && kind == Kind.KEY_WATCH
              ? Optional.of(new Failure.Unavailable("a stream may end with an error"))
              : Optional.empty());
    }

    @Override
    public void close() {}
  }
}
