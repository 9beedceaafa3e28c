package io.halcyon.sql.engine.sequence;

import static io.halcyon.sql.catalog.SequenceDescriptor.TRANSACTION_IDS;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.sequence.SequenceSpec;
import io.halcyon.core.sequence.SequenceState;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.context.SequenceAccess.SequencePosition;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.KeyLoad;
import io.halcyon.sql.storage.RowLocks;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionRetries;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Allocates sequence values. They are allocated outside the caller's transaction, so no caller
/// waits for another transaction to end, and no value is returned twice. At most one request is in
/// flight for each sequence. It allocates the values of all callers that were waiting when it
/// began, or the sequence's cache size if that is larger. Without a cache, values therefore
/// increase in real time across all processes. Thread-safe.
public final class Sequences {
  private static final int INDEX = 1;
  private static final TransactionRetries RETRIES = TransactionRetries.afterConflicts(50);
  private static final long POLL_MILLIS = 100;
  private static final byte[] NO_MARK = {};

  /// The catalog has no temporary or uncommitted sequences, whose cached values are worth keeping
  /// while there are few.
  private static final int UNPRUNED_MAX = 1_000;

  private final Storage storage;
  private volatile boolean transactionIdsStarted;
  private final Map<Integer, WaitQueue> queues = new ConcurrentHashMap<>();

  /// A range of values that are allocated but not yet handed out.
  static final class ValueRange {
    private final SequenceDescriptor sequence;
    // The stored state of the sequence after the allocation.
    private final byte[] stored;
    private long next;
    private long left;

    private ValueRange(SequenceDescriptor sequence, byte[] stored, long next, long left) {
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

    private void fill(ValueRequest request) {
      while (left > 0 && request.missing() > 0) {
        request.values[request.filled++] = take();
      }
    }
  }

  /// One caller's request for values.
  private static final class ValueRequest {
    private final SequenceDescriptor sequence;
    private final long[] values;
    private int filled;

    ValueRequest(SequenceDescriptor sequence, int count) {
      this.sequence = sequence;
      this.values = new long[count];
    }

    int missing() {
      return values.length - filled;
    }
  }

  /// The callers waiting for one sequence. Its monitor guards its fields and the requests, and is
  /// never held during a call to the cluster.
  private static final class WaitQueue {
    private final List<ValueRequest> waiting = new ArrayList<>();
    private @Nullable ValueRange cached;
    private boolean requestInFlight;

    /// The number of `setval` calls in this process. Values allocated before such a call must not
    /// be cached.
    private long setvalCount;

    /// Waits until a request is filled, and returns an empty list; or until this caller must
    /// allocate, and returns the requests to allocate for.
    synchronized List<ValueRequest> await(ValueRequest own, Runnable whileWaiting)
        throws InterruptedException {
      while (requestInFlight && own.missing() > 0) {
        whileWaiting.run();
        wait(POLL_MILLIS);
      }
      if (cached != null && cached.sequence.equals(own.sequence)) {
        cached.fill(own);
      }
      if (own.missing() == 0) {
        return List.of();
      }
      requestInFlight = true;
      return waiting.stream().filter(request -> request.sequence.equals(own.sequence)).toList();
    }

    synchronized boolean isUnused(CatalogSnapshot catalog) {
      return waiting.isEmpty()
          && (cached == null
              || cached.isEmpty()
              || !(catalog.find(cached.sequence.id()) instanceof SequenceDescriptor current
                  && current.positionKey() == cached.sequence.positionKey()));
    }

    /// @param taken null if the allocation failed
    synchronized void distribute(
        @Nullable ValueRange taken, List<ValueRequest> requests, long setvalCountBefore) {
      if (taken != null) {
        requests.forEach(taken::fill);
      }
      cached = setvalCount == setvalCountBefore ? taken : null;
      requestInFlight = false;
      notifyAll();
    }
  }

  public Sequences(Storage storage) {
    this.storage = storage;
  }

  /// Returns the next values.
  ///
  /// @param whileWaiting runs periodically while another caller allocates; may throw
  /// @param drawn receives the last allocated value, even if allocating the remaining ones fails
  long[] next(SequenceDescriptor sequence, int count, Runnable whileWaiting, LongConsumer drawn) {
    WaitQueue queue = queueOf(sequence);
    ValueRequest request = new ValueRequest(sequence, count);
    synchronized (queue) {
      queue.waiting.add(request);
    }
    try {
      for (List<ValueRequest> due = queue.await(request, whileWaiting);
          !due.isEmpty();
          due = queue.await(request, whileWaiting)) {
        allocateFor(due, queue, sequence);
      }
      return request.values;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new HalcyonException(new Failure.Unavailable("interrupted"));
    } finally {
      synchronized (queue) {
        queue.waiting.remove(request);
        if (request.filled > 0) {
          drawn.accept(request.values[request.filled - 1]);
        }
      }
    }
  }

  /// Returns a transaction id that is greater than all earlier ones of the cluster.
  ///
  /// @param nowMicros where a cluster's counter starts. A restore does not copy the counter, so
  ///   this keeps new ids above those in the restored rows
  public long nextTransactionId(long nowMicros, Runnable whileWaiting) {
    if (!transactionIdsStarted && !position(TRANSACTION_IDS).called()) {
      var _ =
          transactWithRetries(transaction -> {
            boolean absent = lockAndRead(TRANSACTION_IDS, transaction) == null;
            if (absent) {
              transaction.put(
                  key(TRANSACTION_IDS.positionKey()), value(Math.max(1, nowMicros), true, NO_MARK));
            }
            return absent;
          });
    }
    transactionIdsStarted = true;
    return next(TRANSACTION_IDS, 1, whileWaiting, _ -> {})[0];
  }

  /// Removes the queues that have no callers and no values of an existing sequence, if there are
  /// many. A caller that has just looked one up still allocates correctly, only apart from others.
  ///
  /// @return the number of remaining queues
  public int prune(Supplier<CatalogSnapshot> catalogs) {
    if (queues.size() > UNPRUNED_MAX) {
      CatalogSnapshot catalog = catalogs.get();
      queues.values().removeIf(queue -> queue.isUnused(catalog));
    }
    return queues.size();
  }

  private WaitQueue queueOf(SequenceDescriptor sequence) {
    return queues.computeIfAbsent(sequence.positionKey(), _ -> new WaitQueue());
  }

  private void allocateFor(List<ValueRequest> due, WaitQueue queue, SequenceDescriptor sequence) {
    long wanted;
    long setvalCount;
    synchronized (queue) {
      wanted = Math.max(sequence.cache(), due.stream().mapToLong(ValueRequest::missing).sum());
      setvalCount = queue.setvalCount;
    }
    ValueRange taken = null;
    try {
      SequenceState before = advanceAtLeader(sequence, wanted);
      taken =
          before == null
              ? allocate(sequence, wanted, NO_MARK)
              : rangeAfter(sequence, before, wanted, NO_MARK);
    } finally {
      queue.distribute(taken, due, setvalCount);
    }
  }

  /// Allocates `count` values for a single caller, or fewer if the sequence ends.
  ValueRange reserve(SequenceDescriptor sequence, int count) {
    return allocate(
        sequence, count, ByteBuffer.allocate(Long.BYTES).putLong(Randomness.identity()).array());
  }

  /// Returns the rest of a partly used reservation to its sequence, unless the sequence was
  /// advanced or set since.
  void returnUnused(ValueRange reservation) {
    SequenceDescriptor sequence = reservation.sequence;
    var _ =
        transactWithRetries(transaction -> {
          boolean untouched = Arrays.equals(lockAndRead(sequence, transaction), reservation.stored);
          if (untouched) {
            long last = reservation.next - sequence.increment();
            transaction.put(key(sequence.positionKey()), value(last, true, NO_MARK));
          }
          return untouched;
        });
  }

  /// Allocates `wanted` values in a separate transaction, or fewer if the sequence ends.
  private ValueRange allocate(SequenceDescriptor sequence, long wanted, byte[] mark) {
    try {
      return transactWithRetries(transaction -> {
        SequenceState before = progression(sequence).state(lockAndRead(sequence, transaction));
        ValueRange range = rangeAfter(sequence, before, wanted, mark);
        transaction.put(key(sequence.positionKey()), range.stored);
        return range;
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
  private static byte @Nullable [] lockAndRead(SequenceDescriptor sequence, RowLocks transaction) {
    List<byte[]> key = List.of(key(sequence.positionKey()));
    return transaction.lock(key, LockStrength.UPDATE, LockWait.WAIT).values().getFirst();
  }

  /// Returns a sequence's position, which is past all values that routers have allocated.
  SequencePosition position(SequenceDescriptor sequence) {
    SequenceState state = advanceAtLeader(sequence, 0);
    if (state == null) {
      List<byte[]> key = List.of(key(sequence.positionKey()));
      state =
          storage.readSnapshot(
              snapshot -> progression(sequence).state(snapshot.get(key).getFirst()));
    }
    return new SequencePosition(state.last(), state.called());
  }

  /// Copies the positions of sequences, at or past all values that a snapshot's rows have taken.
  ///
  /// A stored position may be ahead of the exact one, which only the leader knows. The leader's is
  /// copied if the stored one has not changed since the snapshot, because `setval` would change it.
  ///
  /// @param targets returns the new storage id for the storage id of a position
  public void copyPositions(
      List<SequenceDescriptor> sequences,
      StorageReads snapshot,
      IntUnaryOperator targets,
      KeyLoad load) {
    if (sequences.isEmpty()) {
      return;
    }
    List<byte[]> keys = Lists.map(sequences, each -> key(each.positionKey()));
    List<byte @Nullable []> then = snapshot.get(keys);
    List<@Nullable SequenceState> exact = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      exact.add(then.get(i) == null ? null : advanceAtLeader(sequences.get(i), 0));
    }
    List<byte @Nullable []> now = storage.readSnapshot(later -> later.get(keys));
    for (int i = 0; i < keys.size(); i++) {
      byte[] stored = then.get(i);
      if (stored != null) {
        SequenceDescriptor sequence = sequences.get(i);
        SequenceState state = Arrays.equals(stored, now.get(i)) ? exact.get(i) : null;
        load.put(
            key(targets.applyAsInt(sequence.positionKey())),
            (state == null ? progression(sequence).state(stored) : state).toBytes());
      }
    }
  }

  private @Nullable SequenceState advanceAtLeader(SequenceDescriptor sequence, long count) {
    return storage.advanceSequence(key(sequence.positionKey()), progression(sequence), count);
  }

  private static SequenceSpec progression(SequenceDescriptor sequence) {
    return new SequenceSpec(
        sequence.first(), sequence.increment(), sequence.min(), sequence.max(), sequence.cycle());
  }

  private static ValueRange rangeAfter(
      SequenceDescriptor sequence, SequenceState before, long wanted, byte[] mark) {
    SequenceSpec.Run run = progression(sequence).take(before, wanted);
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
    return new ValueRange(
        sequence, value(run.after().last(), true, mark), run.first(), run.count());
  }

  /// Sets the last value.
  ///
  /// @param called whether that value counts as already returned
  public void set(SequenceDescriptor sequence, long value, boolean called) {
    if (value < sequence.min() || value > sequence.max()) {
      throw new SqlError(
          SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
          "setval: value %d is out of bounds for sequence \"%s\" (%d..%d)"
              .formatted(value, sequence.name(), sequence.min(), sequence.max()));
    }
    var _ =
        transactWithRetries(transaction -> {
          transaction.put(key(sequence.positionKey()), value(value, called, NO_MARK));
          return true;
        });
    WaitQueue queue = queueOf(sequence);
    synchronized (queue) {
      queue.cached = null;
      queue.setvalCount++;
    }
  }

  private <R> R transactWithRetries(Function<StorageTransaction, R> work) {
    return RETRIES.run(_ -> storage.transact(work));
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
