package io.halcyon.chaos.application;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/// What a command prints, timed by the run's clock. It keeps the first lines of each second, so
/// that a talkative program is visible during every fault, and the last lines of all.
///
/// Thread-safe; the lock is this object.
public final class CommandOutput {
  static final int LINES_PER_SECOND_MAX = 10;
  static final int LINES_MAX = 5_000;
  static final int LAST_LINES = 40;
  static final int LINE_BYTES_MAX = 1_000;
  private static final long LOG_BYTES_MAX = 1L << 30;
  private static final long SECOND_NANOS = 1_000_000_000;
  private static final Pattern COLOR = Pattern.compile("\\e\\[[0-9;]*[A-Za-z]");

  /// One line of output.
  ///
  /// @param number counted from 1; a gap means that lines are omitted
  public record Line(long number, long nanos, String text) {}

  private final LongSupplier runNanos;
  private final Consumer<String> listener;
  private final List<Line> kept = new ArrayList<>();
  private final Deque<Line> last = new ArrayDeque<>();
  private final SortedMap<Integer, Long> perSecond = new TreeMap<>();
  private long count;

  /// @param listener receives the first lines of each second
  CommandOutput(LongSupplier runNanos, Consumer<String> listener) {
    this.runNanos = runNanos;
    this.listener = listener;
  }

  /// Reads a stream to its end, and copies the first gibibyte to a log.
  void read(InputStream in, OutputStream log) throws IOException {
    byte[] buffer = new byte[8192];
    var line = new ByteArrayOutputStream();
    long total = 0;
    for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
      if (total < LOG_BYTES_MAX) {
        log.write(buffer, 0, length);
      }
      total += length;
      for (int i = 0; i < length; i++) {
        if (buffer[i] == '\n') {
          add(line);
        } else if (line.size() <= LINE_BYTES_MAX) {
          line.write(buffer[i]);
        }
      }
    }
    if (line.size() > 0) {
      add(line);
    }
  }

  private synchronized void add(ByteArrayOutputStream bytes) {
    String text = COLOR.matcher(bytes.toString(StandardCharsets.UTF_8)).replaceAll("");
    String ending = bytes.size() > LINE_BYTES_MAX ? "…" : "";
    bytes.reset();
    Line line = new Line(++count, runNanos.getAsLong(), text.stripTrailing() + ending);
    long inSecond = perSecond.merge((int) (line.nanos() / SECOND_NANOS), 1L, Long::sum);
    if (inSecond <= LINES_PER_SECOND_MAX) {
      listener.accept(line.text());
      if (kept.size() < LINES_MAX) {
        kept.add(line);
      }
    }
    last.addLast(line);
    if (last.size() > LAST_LINES) {
      last.removeFirst();
    }
  }

  /// Returns the lines that were kept, in order.
  public synchronized List<Line> lines() {
    List<Line> all = new ArrayList<>(kept);
    all.removeIf(line -> line.number() >= last.getFirst().number());
    all.addAll(last);
    return all;
  }

  /// Returns the end of the output.
  public synchronized List<String> lastLines() {
    return last.stream().map(Line::text).toList();
  }

  /// Returns how many lines were printed in each second of the run that has any.
  public synchronized SortedMap<Integer, Long> linesPerSecond() {
    return new TreeMap<>(perSecond);
  }
}
