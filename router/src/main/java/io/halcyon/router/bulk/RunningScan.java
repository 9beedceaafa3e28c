package io.halcyon.router.bulk;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.memory.MemoryPool;
import io.halcyon.core.memory.MemoryReservation;
import io.halcyon.core.ring.PlacementGroups;
import io.halcyon.core.ring.Ring;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.wire.OpKind;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.proto.internal.v1.CallResult;
import io.halcyon.proto.internal.v1.FragmentWrite;
import io.halcyon.proto.internal.v1.ShardFragmentRequest;
import io.halcyon.proto.internal.v1.ShardFragmentResponse;
import io.halcyon.proto.internal.v1.SqlFailure;
import io.halcyon.router.activity.LockKind;
import io.halcyon.router.activity.OpenSession;
import io.halcyon.router.activity.Phase;
import io.halcyon.router.activity.RunningStatement;
import io.halcyon.router.activity.TrafficMeter;
import io.halcyon.router.dispatch.BlockingShardClient;
import io.halcyon.router.shardmap.ShardMap;
import io.halcyon.rpc.memory.MessageMemoryPool;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.fragment.PageCounts;
import io.halcyon.sql.monitor.FanOut;
import io.halcyon.sql.storage.ShardScan;
import io.halcyon.sql.storage.WaitTimer;
import io.halcyon.sql.storage.WritePage.Write;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One pushed-down scan. It reads all its shards in parallel and prefetches each shard's next page,
/// within the router's prefetch budget. When the budget is exhausted, it requests one page at a
/// time, on demand.
///
/// When tokens move, the rest of a shard's range is read from the same key at the new owners,
/// restricted to the tokens of the original shard
/// (docs/internals/mvcc-storage.md#garbage-collection).
///
/// Owned by one thread, except {@link #cancel}.
public final class RunningScan implements ShardScan {
  private static final Duration PAUSE_MIN = Duration.ofMillis(1);
  private static final Duration PAUSE_MAX = Duration.ofMillis(50);

  /// How often a shard may respond `NotOwner` before a newer ring names the new owner.
  private static final int REFUSALS_MAX = 50;

  /// Orders resume keys. An empty one stands for the end of the range.
  private static final Comparator<ByteString> END_ORDER =
      Comparator.comparing(ByteString::isEmpty)
          .thenComparing(ByteString.unsignedLexicographicalComparator());

  private final BlockingShardClient calls;
  private final long readAt;
  private final boolean followerRead;
  private final ByteString fragment;
  private final List<Write> writes;
  private final int shardCount;
  private final TrafficMeter meter;
  private final BlockingQueue<ShardResponse> responses = new LinkedBlockingQueue<>();
  private final MemoryReservation prefetched;
  private final BooleanSupplier isBulk;
  private final Consumer<List<byte[]>> pusher;
  private final Supplier<@Nullable MessageReservation> reservations;
  private final Deque<Part> unrequested = new ArrayDeque<>();
  private final List<Part> parts = new ArrayList<>();
  // The parts whose next page is requested or has arrived, in the order of their requests.
  private final Deque<Part> requested = new ArrayDeque<>();
  // The pages that have arrived for `nextLowest`; at most one of each part.
  private final Queue<Page> held =
      new PriorityQueue<>(Comparator.comparing(Page::resume, END_ORDER));
  private ByteString end;
  private boolean repeatableOrder;
  private final @Nullable FanOut fanOut = OpenSession.fanOutOfThread();
  private Consumer<PageCounts> onPage = _ -> {};

  /// A shard's response: a page or a failure.
  private record ShardResponse(
      @Nullable Part part, @Nullable CallResult result, @Nullable Throwable failure) {}

  private record Page(Part part, ShardFragmentResponse response) {
    ByteString resume() {
      return response.getResume();
    }
  }

  /// The remaining range to read on one shard.
  private static final class Part {
    final int shard;
    final ShardMap map;

    /// Null for all tokens that the shard owns in `map`.
    final @Nullable TokenSet tokens;

    /// The transaction's own writes that belong to the shard.
    final List<FragmentWrite> writes = new ArrayList<>();

    ByteString start;
    int refusals;

    Duration pause = PAUSE_MIN;
    @Nullable CompletableFuture<CallResult> inFlight;

    /// A response that has arrived before its turn.
    @Nullable ShardResponse early;

    Part(int shard, ShardMap map, @Nullable TokenSet tokens, ByteString start) {
      this.shard = shard;
      this.map = map;
      this.tokens = tokens;
      this.start = start;
    }
  }

  RunningScan(
      BlockingShardClient calls,
      ShardMap map,
      List<Integer> shards,
      BulkAccess.Range range,
      byte[] fragment,
      List<Write> writes,
      TrafficMeter meter,
      MemoryPool prefetchMemory,
      Supplier<@Nullable MessageReservation> reservations,
      BooleanSupplier isBulk,
      Consumer<List<byte[]>> pusher) {
    this.isBulk = isBulk;
    this.pusher = pusher;
    this.reservations = reservations;
    this.prefetched = prefetchMemory.newReservation();
    this.meter = meter;
    this.calls = calls;
    this.end = ByteString.copyFrom(range.end());
    this.readAt = range.readAt();
    this.followerRead = range.followerRead();
    this.fragment = ByteString.copyFrom(fragment);
    this.writes = writes;
    this.shardCount = shards.size();
    shards.forEach(shard -> add(new Part(shard, map, null, ByteString.copyFrom(range.start()))));
    prefetch();
  }

  /// Makes the shards take turns, so that the order of the pages does not depend on which responds
  /// first. A slow shard then delays the pages of the others.
  public void useRepeatableOrder() {
    repeatableOrder = true;
  }

  private void add(Part part) {
    for (Write write : writes) {
      if (part.map.locate(write.key()) == part.shard) {
        var sent = FragmentWrite.newBuilder().setKey(UnsafeByteOperations.unsafeWrap(write.key()));
        if (write.value() != null) {
          sent.setValue(UnsafeByteOperations.unsafeWrap(write.value()));
        }
        part.writes.add(sent.build());
      }
    }
    parts.add(part);
    unrequested.add(part);
  }

  private void prefetch() {
    MessageReservation reservation = reservations.get();
    // A prefetched page cannot wait for memory once it has arrived.
    while (!unrequested.isEmpty()
        && (reservation == null || !reservation.isPoolUnderPressure())
        && prefetched.tryGrow(BulkAccess.PAGE_BYTES)) {
      requestPage(unrequested.remove(), null);
    }
  }

  private void requestPage(Part part, @Nullable MessageReservation reservation) {
    ShardFragmentRequest.Builder request =
        ShardFragmentRequest.newBuilder()
            .setStart(part.start)
            .setEnd(end)
            .setReadTimestamp(readAt)
            .setFollowerRead(followerRead)
            .setBulk(isBulk.getAsBoolean())
            .addAllWrites(part.writes)
            .setShards(shardCount)
            .setFragment(fragment);
    TokenSet tokens = part.tokens;
    for (int range = 0; tokens != null && range < tokens.size(); range++) {
      request.addFirsts(tokens.first(range)).addLasts(tokens.last(range));
    }
    Call call = Call.newBuilder().setShardFragment(request).build();
    requested.add(part);
    meter.recordRequest(part.shard);
    if (fanOut != null) {
      fanOut.sent(part.shard);
    }
    CompletableFuture<CallResult> answer =
        calls.send(OpKind.READ_CALL, call, part.shard, part.map.epoch(), reservation);
    part.inFlight = answer;
    var _ =
        answer.whenComplete(
            (result, failure) -> responses.add(new ShardResponse(part, result, failure)));
  }

  @Override
  public byte @Nullable [] next() {
    while (!requested.isEmpty() || !unrequested.isEmpty()) {
      Page page = page();
      advancePast(page);
      if (!page.response.getOutput().isEmpty()) {
        return page.response.getOutput().toByteArray();
      }
    }
    return null;
  }

  private void advancePast(Page page) {
    onPage.accept(
        new PageCounts(
            page.response.getRowsRead(),
            page.response.getRowsMatched(),
            page.response.getColocatedRowsReadList()));
    if (!page.resume().isEmpty() && !page.resume().equals(end)) {
      page.part.start = page.resume();
      unrequested.add(page.part);
    }
    prefetch();
  }

  @Override
  public byte @Nullable [] nextLowest() {
    while (holdPageOfEachPart()) {
      Page page = held.remove();
      advancePast(page);
      if (!page.response.getOutput().isEmpty()) {
        return page.response.getOutput().toByteArray();
      }
    }
    return null;
  }

  /// Returns false if all parts are finished.
  private boolean holdPageOfEachPart() {
    while (!requested.isEmpty() || !unrequested.isEmpty()) {
      held.add(page());
      prefetch();
    }
    return !held.isEmpty();
  }

  @Override
  public byte @Nullable [] truncate() {
    if (!holdPageOfEachPart() || held.element().resume().isEmpty()) {
      return null;
    }
    end = held.element().resume();
    for (Iterator<Page> pages = held.iterator(); pages.hasNext(); ) {
      Page page = pages.next();
      if (!page.resume().equals(end)) {
        pages.remove();
        if (!page.part.start.equals(end)) {
          unrequested.add(page.part);
        }
      }
    }
    return end.toByteArray();
  }

  @Override
  public void onPage(Consumer<PageCounts> listener) {
    onPage = listener;
  }

  /// Returns the next page from any shard. At least one page must be outstanding.
  private Page page() {
    while (true) {
      MessageReservation reservation = reservations.get();
      if (requested.isEmpty()) {
        if (reservation != null) {
          reservation.markUnused();
        }
        requestPage(unrequested.remove(), reservation);
      }
      ShardResponse answered = RunningStatement.during(Phase.READ, this::take);
      requested.remove(answered.part);
      if (prefetched.bytes() > (long) requested.size() * BulkAccess.PAGE_BYTES) {
        prefetched.shrink(BulkAccess.PAGE_BYTES);
      }
      try {
        Page page = evaluated(answered, reservation);
        if (page != null) {
          return page;
        }
      } catch (HalcyonException e) {
        if (answered.part == null || !(e.failure() instanceof Failure.NotOwner)) {
          throw e;
        }
        reassign(answered.part);
      }
      prefetch();
    }
  }

  /// Returns null if the part must be requested again.
  private @Nullable Page evaluated(
      ShardResponse answered, @Nullable MessageReservation reservation) {
    Part part = answered.part;
    if (answered.failure instanceof HalcyonException e) {
      throw e;
    }
    if (part == null || answered.result == null) {
      throw new IllegalStateException(answered.failure);
    }
    part.inFlight = null;
    ShardFragmentResponse page = answered.result.getShardFragment();
    if (page.hasFailure()) {
      throw error(page.getFailure());
    }
    if (page.getBlockingCount() > 0) {
      meter.recordRetry();
      unblock(part, page);
      if (repeatableOrder) {
        // The part keeps its turn.
        requestPage(part, reservation);
        requested.addFirst(requested.removeLast());
      } else {
        unrequested.add(part);
      }
      return null;
    }
    if (part.tokens != null && !page.getOfTokens()) {
      throw moved();
    }
    part.pause = PAUSE_MIN;
    int bytes = page.getOutput().size();
    meter.recordBytes(bytes);
    if (reservation != null && bytes > MessageMemoryPool.SMALL_BYTES) {
      reservation.markUnused();
      reservation.forceReserve(bytes);
    }
    return new Page(part, page);
  }

  /// Reassigns the rest of a part to the shards that own its tokens now.
  private void reassign(Part part) {
    meter.recordRetry();
    ShardMap map = calls.mapAfter(part.refusals++);
    if (map.epoch() == part.map.epoch()) {
      if (part.refusals > REFUSALS_MAX) {
        throw new HalcyonException(new Failure.Unavailable("the hash ring keeps changing"));
      }
      unrequested.add(part);
      return;
    }
    parts.remove(part);
    TokenSet left = part.tokens == null ? part.map.tokensOf(part.shard) : part.tokens;
    if (part.shard == Ring.NO_OWNER) {
      left = PlacementGroups.tokens(StoredKey.group(part.start.toByteArray()));
    }
    for (int shard : map.ownersOf(left)) {
      TokenSet owned = map.tokensOf(shard);
      TokenSet own = left.intersection(owned);
      add(new Part(shard, map, own.equals(owned) ? null : own, part.start));
    }
  }

  private ShardResponse take() {
    if (!repeatableOrder) {
      return nextResponse();
    }
    Part due = requested.element();
    while (due.early == null) {
      ShardResponse response = nextResponse();
      if (response.part == null) {
        return response;
      }
      response.part.early = response;
    }
    ShardResponse response = due.early;
    due.early = null;
    return response;
  }

  private ShardResponse nextResponse() {
    try {
      return responses.take();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new HalcyonException(new Failure.Unavailable("interrupted"));
    }
  }

  /// The error for a node of an older release, which ignores the token filter and would return rows
  /// twice.
  private static SqlError moved() {
    return new SqlError(
            SqlState.SERIALIZATION_FAILURE, "rows moved to another shard while they were read")
        .withHint("The transaction might succeed if retried.");
  }

  private static SqlError error(SqlFailure failure) {
    SqlError error = new SqlError(failure.getSqlState(), failure.getMessage());
    if (!failure.getDetail().isEmpty()) {
      error = error.withDetail(failure.getDetail());
    }
    return failure.getHint().isEmpty() ? error : error.withHint(failure.getHint());
  }

  /// Pushes the transactions that have intents in the range, then backs off. A large commit takes
  /// minutes, so this wait, like a lock wait, ends only with the statement or transaction.
  private void unblock(Part part, ShardFragmentResponse page) {
    try (WaitTimer timer = RunningStatement.waitTimer(LockKind.INTENT)) {
      timer.waiting();
      pusher.accept(Lists.map(page.getBlockingList(), ByteString::toByteArray));
      BlockingShardClient.pause(part.pause);
    }

    Duration longer = part.pause.multipliedBy(2);
    part.pause = longer.compareTo(PAUSE_MAX) < 0 ? longer : PAUSE_MAX;
  }

  /// Fails the call in progress, or the next one. Callable from any thread.
  public void cancel() {
    Failure failure =
        new Failure.TxnEnded(Failure.EndCause.UNKNOWN, "the transaction is rolled back");
    responses.add(new ShardResponse(null, null, new HalcyonException(failure)));
  }

  @Override
  public void close() {
    requested.clear();
    unrequested.clear();
    held.clear();
    for (Part part : parts) {
      if (part.inFlight != null) {
        part.inFlight.cancel(false);
      }
    }
    prefetched.releaseAll();
  }
}
