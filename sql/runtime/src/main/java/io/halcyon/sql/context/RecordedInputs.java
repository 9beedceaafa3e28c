package io.halcyon.sql.context;

import io.halcyon.core.replay.ReplayLog;
import io.halcyon.core.runtime.Randomness;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// What a session's statements take from outside their transaction, such as sequence values and
/// random numbers. A statement that is replayed receives the values of its earlier attempts while
/// they are usable, and then new ones (docs/internals/replay.md#what-an-attempt-keeps). Owned by
/// the session's thread.
public final class RecordedInputs {
  /// The inputs of code that is never replayed. Thread-safe.
  public static final RecordedInputs NONE = new RecordedInputs(null);

  private static final int SOURCE_BYTES = 128;

  /// The sources of which a session has one.
  public enum Source {
    RANDOM,
    FRACTION,
    SEED,
    SECRET,
    CLOCK,
    SLEEP,
    CURSOR_NAME
  }

  /// The inputs of one statement.
  public static final class Recording {
    private Map<Object, Values> numbers = Map.of();
    private Map<Object, Object> objects = Map.of();
    private int scans;
  }

  /// Names a pushed-down scan by the number of those that the attempt's statement began before it.
  private record Scan(int number) {}

  /// The values of one source, and how many of them the current attempt has taken.
  private static final class Values {
    private long[] recorded = new long[1];
    private int size;
    private int taken;

    private void add(long value) {
      if (size == recorded.length) {
        recorded = Arrays.copyOf(recorded, 2 * size);
      }
      recorded[size++] = value;
      taken = size;
    }
  }

  private final @Nullable ReplayLog<?> log;
  private @Nullable Recording current;
  private boolean autocommit;
  private long unrepeatableEffects;
  private long sentResults;

  /// @param log is charged for the recordings, and discarded if a statement prevents its replay
  public RecordedInputs(@Nullable ReplayLog<?> log) {
    this.log = log;
  }

  /// Begins an attempt of a statement, which lasts until {@link #end}.
  public void begin(Recording recording) {
    recording.numbers.values().forEach(values -> values.taken = 0);
    recording.scans = 0;
    current = recording;
  }

  /// Begins an autocommit statement, which is not recorded, and lasts until {@link #end}.
  public void beginAutocommit() {
    autocommit = true;
  }

  public void end() {
    current = null;
    autocommit = false;
  }

  /// Returns whether the transaction could run again after a conflict of the current statement.
  public boolean canRunAgain() {
    return autocommit || (current != null && log != null && log.obstacle() == null);
  }

  /// Declares that a recorded statement has produced rows or a notice, which may show an input.
  public void onResult() {
    sentResults++;
  }

  /// Counts the calls of {@link #onResult}.
  public long sentResults() {
    return sentResults;
  }

  /// Declares that the transaction has had an effect that must not happen twice.
  ///
  /// @param reason a clause for the error message, such as "it called setval"
  public void preventReplay(String reason) {
    if (log != null) {
      log.discard(reason);
    }
  }

  /// Like {@link #preventReplay}, and prevents the retry of an autocommit statement too.
  public void preventRetry(String reason) {
    preventReplay(reason);
    if (log != null) {
      unrepeatableEffects++;
    }
  }

  /// Counts the calls of {@link #preventRetry}.
  public long unrepeatableEffects() {
    return unrepeatableEffects;
  }

  /// Declares a write. A replay would lose it unless it belongs to a recorded statement.
  public void onWrite() {
    if (current == null) {
      preventReplay("it wrote outside of a statement");
    }
  }

  /// Returns the next value of a source.
  public long next(Object source, LongSupplier fresh) {
    return current == null
        ? fresh.getAsLong()
        : next(source, 1, _ -> true, _ -> new long[] {fresh.getAsLong()})[0];
  }

  /// Returns the next values of a source. No attempt receives a value twice.
  ///
  /// @param usable tests the next recorded value; if it fails, the statement forgets the rest
  /// @param fresh returns as many new values as it is asked for
  public long[] next(Object source, int count, LongPredicate usable, IntFunction<long[]> fresh) {
    Recording recording = current;
    if (recording == null) {
      return fresh.apply(count);
    }
    Values values = recording.numbers.get(source);
    if (values != null
        && values.taken < values.size
        && !usable.test(values.recorded[values.taken])) {
      values.size = values.taken;
    }
    int known = values == null ? 0 : Math.min(count, values.size - values.taken);
    long[] result = new long[count];
    if (known < count) {
      System.arraycopy(fresh.apply(count - known), 0, result, known, count - known);
    }
    if (values != null) {
      System.arraycopy(values.recorded, values.taken, result, 0, known);
      values.taken += known;
    }
    if (known < count && reserve((values == null ? SOURCE_BYTES : 0) + 16L * (count - known))) {
      Values grown = values == null ? addSource(recording, source) : values;
      for (int i = known; i < count; i++) {
        grown.add(result[i]);
      }
    }
    return result;
  }

  private static Values addSource(Recording recording, Object source) {
    if (recording.numbers.isEmpty()) {
      recording.numbers = new HashMap<>();
    }
    Values values = new Values();
    recording.numbers.put(source, values);
    return values;
  }

  /// Returns cryptographically secure random bytes.
  public byte[] secret(int count) {
    if (current == null) {
      return Randomness.secret(count);
    }
    int words = Math.ceilDiv(count, Long.BYTES);
    ByteBuffer bytes = ByteBuffer.allocate(words * Long.BYTES);
    bytes.asLongBuffer().put(next(Source.SECRET, words, _ -> true, RecordedInputs::secretWords));
    return Arrays.copyOf(bytes.array(), count);
  }

  private static long[] secretWords(int count) {
    long[] words = new long[count];
    ByteBuffer.wrap(Randomness.secret(count * Long.BYTES)).asLongBuffer().get(words);
    return words;
  }

  /// Returns the page ends of the statement's next pushed-down scan; null if it is not recorded.
  public @Nullable PageEnds nextScan() {
    return current == null
        ? null
        : resolve(
            new Scan(current.scans++), PageEnds.class, _ -> 0, () -> new PageEnds(this::reserve));
  }

  /// Returns what a name meant to the statement's first attempt. For objects that outlast a
  /// rollback.
  ///
  /// @param bytes returns the size of the object, which the recording may be the last to retain
  public <T> T resolve(Object name, Class<T> type, ToLongFunction<T> bytes, Supplier<T> lookup) {
    Recording recording = current;
    if (recording == null) {
      return lookup.get();
    }
    Object known = recording.objects.get(name);
    if (known != null) {
      return type.cast(known);
    }
    T found = lookup.get();
    if (reserve(SOURCE_BYTES + bytes.applyAsLong(found))) {
      if (recording.objects.isEmpty()) {
        recording.objects = new HashMap<>();
      }
      recording.objects.put(name, found);
    }
    return found;
  }

  private boolean reserve(long bytes) {
    return log != null && log.reserve(bytes);
  }
}
