package io.halcyon.sql.engine;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.sequence.Progression;
import io.halcyon.core.sequence.SequenceState;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.context.SessionServices.SequencePosition;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Allocates sequence values. They are allocated outside the caller's transaction, so no caller
/// waits for another transaction to end, and no value is returned twice. At most one request is in
/// flight for each sequence. It allocates the values of all callers that were waiting when it
/// began, or the sequence's cache size if that is larger. Without a cache, values therefore
/// increase in real time across all processes. Thread-safe.
final class Sequences {
  private static final int INDEX = 1;
  private static final int TRIES = 50;
  private static final long LOOK_MILLIS = 100;
  private static final byte[] NO_MARK = {};

  private final Storage storage;
  private final Map<Integer, Counter> counters = new ConcurrentHashMap<>();

  /// A range of values that are allocated but not yet handed out.
  static final class Block {
    private final SequenceDescriptor sequence;
    // The stored state of the sequence after the allocation.
    private final byte[] stored;
    private long next;
    private long left;

    private Block(SequenceDescriptor sequence, byte[] stored, long next, long left) {
      this.sequence = sequence;
      this.stored = stored;
      this.next = next;
      this.left = left;
    }

    boolean isEmpty() {
      return left == 0;
    }

    long take() {
      long value = next;
      next += sequence.increment();
      left--;
      return value;
    }

    private void fill(Order order) {
      while (left > 0 && order.missing() > 0) {
        order.values[order.filled++] = take();
      }
    }
  }

  /// One caller's request for values.
  private static final class Order {
    private final SequenceDescriptor sequence;
    private final long[] values;
    private int filled;

    Order(SequenceDescriptor sequence, int count) {
      this.sequence = sequence;
      this.values = new long[count];
    }

    int missing() {
      return values.length - filled;
    }
  }

  /// The callers waiting for one sequence. Its monitor guards its fields and the requests, and is
  /// never held during a call to the cluster.
  private static final class Counter {
    private final List<Order> waiting = new ArrayList<>();
    private @Nullable Block cached;
    private boolean taking;

    /// The number of `setval` calls in this process. Values allocated before such a call must not
    /// be cached.
    private long settings;

    /// Waits until a request is filled, and returns an empty list; or until this caller must
    /// allocate, and returns the requests to allocate for.
    synchronized List<Order> await(Order own, Runnable meanwhile) throws InterruptedException {
      while (taking && own.missing() > 0) {
        meanwhile.run();
        wait(LOOK_MILLIS);
      }
      if (cached != null && cached.sequence.equals(own.sequence)) {
        cached.fill(own);
      }
      if (own.missing() == 0) {
        return List.of();
      }
      taking = true;
      return waiting.stream().filter(order -> order.sequence.equals(own.sequence)).toList();
    }

    /// @param taken null if the allocation failed
    synchronized void share(@Nullable Block taken, List<Order> orders, long settingsBefore) {
      if (taken != null) {
        orders.forEach(taken::fill);
      }
      cached = settings == settingsBefore ? taken : null;
      taking = false;
      notifyAll();
    }
  }

  Sequences(Storage storage) {
    this.storage = storage;
  }

  /// Returns the next values.
  ///
  /// @param meanwhile runs periodically while another caller allocates; may throw
  /// @param drawn receives the last allocated value, even if allocating the remaining ones fails
  long[] next(SequenceDescriptor sequence, int count, Runnable meanwhile, LongConsumer drawn) {
    Counter counter = counter(sequence);
    Order own = new Order(sequence, count);
    synchronized (counter) {
      counter.waiting.add(own);
    }
    try {
      for (List<Order> due = counter.await(own, meanwhile);
          !due.isEmpty();
          due = counter.await(own, meanwhile)) {
        takeFor(due, counter, sequence);
      }
      return own.values;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new HalcyonException(new Failure.Unavailable("interrupted"));
    } finally {
      synchronized (counter) {
        counter.waiting.remove(own);
        if (own.filled > 0) {
          drawn.accept(own.values[own.filled - 1]);
        }
      }
    }
  }

  private Counter counter(SequenceDescriptor sequence) {
    return counters.computeIfAbsent(sequence.positionKey(), _ -> new Counter());
  }

  private void takeFor(List<Order> due, Counter counter, SequenceDescriptor sequence) {
    long wanted;
    long settings;
    synchronized (counter) {
      wanted = Math.max(sequence.cache(), due.stream().mapToLong(Order::missing).sum());
      settings = counter.settings;
    }
    Block taken = null;
    try {
      SequenceState before = advanceAtLeader(sequence, wanted);
      taken =
          before == null
              ? take(sequence, wanted, NO_MARK)
              : block(sequence, before, wanted, NO_MARK);
    } finally {
      counter.share(taken, due, settings);
    }
  }

  /// Allocates `count` values for a single caller, or fewer if the sequence ends.
  Block reserve(SequenceDescriptor sequence, int count) {
    return take(
        sequence, count, ByteBuffer.allocate(Long.BYTES).putLong(Randomness.identity()).array());
  }

  /// Returns the rest of a partly used reservation to its sequence, unless the sequence was
  /// advanced or set since.
  void giveBack(Block reserve) {
    SequenceDescriptor sequence = reserve.sequence;
    var _ =
        repeated(transaction -> {
          boolean untouched = Arrays.equals(locked(sequence, transaction), reserve.stored);
          if (untouched) {
            long last = reserve.next - sequence.increment();
            transaction.put(key(sequence.positionKey()), value(last, true, NO_MARK));
          }
          return untouched;
        });
  }

  /// Allocates `wanted` values in a separate transaction, or fewer if the sequence ends.
  private Block take(SequenceDescriptor sequence, long wanted, byte[] mark) {
    try {
      return repeated(transaction -> {
        SequenceState before = progression(sequence).state(locked(sequence, transaction));
        Block block = block(sequence, before, wanted, mark);
        transaction.put(key(sequence.positionKey()), block.stored);
        return block;
      });
    } catch (HalcyonException e) {
      // Values that may have been allocated are only a gap; the caller's own outcome is not
      // ambiguous.
      throw e.failure() instanceof Failure.Ambiguous(String why)
          ? new HalcyonException(new Failure.Unavailable(why), e)
          : e;
    }
  }

  /// Reads a sequence's state under a lock, so that routers queue instead of aborting each other
  /// repeatedly.
  private static byte @Nullable [] locked(
      SequenceDescriptor sequence, StorageTransaction transaction) {
    List<byte[]> key = List.of(key(sequence.positionKey()));
    return transaction.lock(key, LockStrength.UPDATE, LockWait.WAIT).values().getFirst();
  }

  /// Returns a sequence's position, which is past all values that routers have allocated.
  SequencePosition position(SequenceDescriptor sequence) {
    SequenceState state = advanceAtLeader(sequence, 0);
    if (state == null) {
      List<byte[]> key = List.of(key(sequence.positionKey()));
      state = storage.look(snapshot -> progression(sequence).state(snapshot.get(key).getFirst()));
    }
    return new SequencePosition(state.last(), state.called());
  }

  private @Nullable SequenceState advanceAtLeader(SequenceDescriptor sequence, long count) {
    return storage.advanceSequence(key(sequence.positionKey()), progression(sequence), count);
  }

  private static Progression progression(SequenceDescriptor sequence) {
    return new Progression(
        sequence.first(), sequence.increment(), sequence.min(), sequence.max(), sequence.cycle());
  }

  private static Block block(
      SequenceDescriptor sequence, SequenceState before, long wanted, byte[] mark) {
    Progression.Run run = progression(sequence).take(before, wanted);
    if (run.count() == 0) {
      boolean up = sequence.increment() > 0;
      throw new SqlError(
          SqlState.SEQUENCE_LIMIT_EXCEEDED,
          "nextval: reached %s value of sequence \"%s\" (%d)"
              .formatted(
                  up ? "maximum" : "minimum",
                  sequence.name(),
                  up ? sequence.max() : sequence.min()));
    }
    return new Block(sequence, value(run.after().last(), true, mark), run.first(), run.count());
  }

  /// Sets the last value.
  ///
  /// @param called whether that value counts as already returned
  void set(SequenceDescriptor sequence, long value, boolean called) {
    if (value < sequence.min() || value > sequence.max()) {
      throw new SqlError(
          SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
          "setval: value %d is out of bounds for sequence \"%s\" (%d..%d)"
              .formatted(value, sequence.name(), sequence.min(), sequence.max()));
    }
    var _ =
        repeated(transaction -> {
          transaction.put(key(sequence.positionKey()), value(value, called, NO_MARK));
          return true;
        });
    Counter counter = counter(sequence);
    synchronized (counter) {
      counter.cached = null;
      counter.settings++;
    }
  }

  private <R> R repeated(Function<StorageTransaction, R> work) {
    for (int attempt = 1; ; attempt++) {
      try {
        return storage.transact(work);
      } catch (HalcyonException e) {
        boolean lost =
            e.failure() instanceof Failure.MustRestart || e.failure() instanceof Failure.Conflicted;
        if (!lost || attempt == TRIES) {
          throw e;
        }
      }
    }
  }

  private static byte[] key(int sequence) {
    return new KeyEncoder().tablePrefix(sequence, INDEX).distributedBy(0, 0).toBytes();
  }

  /// @param mark lets the writer recognize its own write, even if another sets the same value;
  ///   other readers ignore it
  private static byte[] value(long last, boolean called, byte[] mark) {
    return ByteBuffer.allocate(SequenceState.BYTES + mark.length)
        .put(new SequenceState(last, called).toBytes())
        .put(mark)
        .array();
  }
}
