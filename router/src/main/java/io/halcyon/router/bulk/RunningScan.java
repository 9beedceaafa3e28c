package io.halcyon.router.bulk;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.load.Backoff;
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
import io.halcyon.router.dispatch.BlockingShardClient;
import io.halcyon.router.shardmap.ShardMap;
import io.halcyon.rpc.memory.MessageMemoryPool;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.sql.context.PageEnds;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.fragment.PageCounts;
import io.halcyon.sql.monitor.FanOut;
import io.halcyon.sql.statement.CpuYield;
import io.halcyon.sql.storage.ShardScan;
import io.halcyon.sql.storage.WaitTimer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// One pushed-down scan. It reads all its shards in parallel and prefetches each shard's next page,
/// within the router's prefetch budget. When the budget is exhausted, it requests one page at a
/// time, on demand.
///
/// The only shard of a long range may divide it instead of returning a page. Several of its threads
/// then evaluate the {@link Subranges}.
///
/// When tokens move, the rest of a shard's range is read from the same key at the new owners,
/// restricted to the tokens of the original shard
/// (docs/internals/mvcc-storage.md#garbage-collection).
///
/// Owned by one thread, except {@link #cancel}.
public final class RunningScan implements ShardScan {
  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(1), Duration.ofMillis(50));

  /// How often a shard may respond `NotOwner` before a newer ring names the new owner.
  private static final int REFUSALS_MAX = 50;

  /// Beyond this size, the parts of a repeated page count as pages, because callers hold them.
  private static final int REPEATED_BYTES_MAX = 16 * BulkAccess.PAGE_BYTES;

  /// Orders resume keys. An empty one stands for the end of the range.
  private static final Comparator<ByteString> END_ORDER =
      Comparator.comparing(ByteString::isEmpty)
          .thenComparing(ByteString.unsignedLexicographicalComparator());

  private static final Comparator<Page> PAGE_ORDER = Comparator.comparing(Page::resume, END_ORDER);

  private final ScanSpec spec;
  private final BlockingQueue<ShardResponse> responses = new LinkedBlockingQueue<>();
  private final MemoryReservation prefetched;
  private final MemoryReservation heldMemory;
  private final Deque<Part> unrequested = new ArrayDeque<>();
  // The parts whose next page is requested or has arrived, in the order of their requests.
  private final Deque<Part> requested = new ArrayDeque<>();
  // The pages that have arrived for `nextLowest`, and those of them whose successors have not been
  // asked for.
  private final Queue<Page> held = new PriorityQueue<>(PAGE_ORDER);
  private final Queue<Page> uncontinued = new PriorityQueue<>(PAGE_ORDER);
  private long heldBytes;
  private @Nullable PageSizer sizer;
  private ByteString end;
  private boolean repeatableOrder;
  private @Nullable PageEnds pageEnds;
  // What is left of an earlier attempt's page, and the output of that page so far.
  private @Nullable Part restOfPage;
  private long repeatedBytes;
  private boolean divisible;
  private volatile @Nullable Subranges subranges;
  private volatile boolean cancelled;
  private final @Nullable FanOut fanOut = OpenSession.fanOutOfThread();
  private Consumer<PageCounts> onPage = _ -> {};

  /// A shard's response: a page or a failure.
  private record ShardResponse(
      @Nullable Part part, @Nullable CallResult result, @Nullable Throwable failure) {}

  private record Page(Part part, ShardFragmentResponse response) {
    ByteString resume() {
      return response.getResume();
    }

    boolean isDivision() {
      return response.getBoundariesCount() > 0;
    }

    int bytes() {
      return response.getOutput().size();
    }
  }

  /// The remaining range to read on one shard.
  private static final class Part {
    final int shard;
    final ShardMap map;

    /// Null for all tokens that the shard owns in `map`.
    final @Nullable TokenSet tokens;

    /// The transaction's own writes that belong to the shard.
    final List<FragmentWrite> writes;

    final ByteString start;
    int refusals;

    int retries;

    /// The end of the last request, if that is before the end of the range.
    @Nullable ByteString shortenedTo;

    @Nullable CompletableFuture<CallResult> inFlight;

    /// A response that has arrived before its turn.
    @Nullable ShardResponse early;

    Part(
        int shard,
        ShardMap map,
        @Nullable TokenSet tokens,
        List<FragmentWrite> writes,
        ByteString start) {
      this.shard = shard;
      this.map = map;
      this.tokens = tokens;
      this.writes = writes;
      this.start = start;
    }

    Part from(ByteString key) {
      return new Part(shard, map, tokens, writes, key);
    }
  }

  RunningScan(ScanSpec spec, ShardMap map, List<Integer> shards, ByteString start, ByteString end) {
    this(spec, end);
    divisible = shards.size() == 1;
    IntFunction<List<FragmentWrite>> writesOf = spec.writesByShard(map);
    for (int shard : shards) {
      unrequested.add(new Part(shard, map, null, writesOf.apply(shard), start));
    }
    // Further pages wait for the first read, before which they may still be made smaller.
    prefetch(PageSizer.SHARDS_MAX);
  }

  private RunningScan(ScanSpec spec, ByteString end) {
    this.spec = spec;
    this.end = end;
    this.prefetched = spec.prefetchMemory().newReservation();
    this.heldMemory = spec.backfillMemory().newReservation();
  }

  /// Makes the shards take turns, so that the order of the pages does not depend on which responds
  /// first. A slow shard then delays the pages of the others.
  public void useRepeatableOrder() {
    repeatableOrder = true;
  }

  @Override
  public void repeatPages(@Nullable PageEnds ends) {
    pageEnds = repeatableOrder ? ends : null;
  }

  @Override
  public boolean isWithinPage() {
    return restOfPage != null && repeatedBytes < REPEATED_BYTES_MAX;
  }

  /// Returns where an earlier attempt has ended the part's next page; null if none has read it.
  private @Nullable ByteString earlierEnd(Part part) {
    byte[] key = pageEnds == null ? null : pageEnds.after(part.shard, part.start.toByteArray());
    if (key == null) {
      return null;
    }
    ByteString earlier = ByteString.copyFrom(key);
    return END_ORDER.compare(earlier, end) < 0 ? earlier : end;
  }

  private ByteString endOf(Page page) {
    return page.resume().isEmpty() ? end : page.resume();
  }

  @Override
  public void sharePages(int pageRows, IntFunction<byte[]> fragments) {
    sizer = PageSizer.reserve(heldMemory, spec.shards(), pageRows, fragments);
  }

  private void prefetch() {
    prefetch(Integer.MAX_VALUE);
  }

  private void prefetch(int requestsMax) {
    MessageReservation reservation = spec.reservations().get();
    // A prefetched page cannot wait for memory once it has arrived.
    while (!unrequested.isEmpty()
        && requested.size() < requestsMax
        && (reservation == null || !reservation.isPoolUnderPressure())
        && prefetched.tryGrow(BulkAccess.PAGE_BYTES)) {
      requestPage(unrequested.remove(), null);
    }
  }

  private void requestPage(Part part, @Nullable MessageReservation reservation) {
    ByteString earlier = earlierEnd(part);
    part.shortenedTo = end.equals(earlier) ? null : earlier;
    ShardFragmentRequest.Builder request =
        ShardFragmentRequest.newBuilder()
            .setStart(part.start)
            .setEnd(earlier == null ? end : earlier)
            .setReadTimestamp(spec.readAt())
            .setFollowerRead(spec.followerRead())
            .setBulk(spec.isBulk().getAsBoolean())
            .setDivisible(divisible && earlier == null)
            .addAllWrites(part.writes)
            .setShards(spec.shards())
            .setFragment(sizer == null ? spec.fragment() : sizer.fragment());
    TokenSet tokens = part.tokens;
    for (int range = 0; tokens != null && range < tokens.size(); range++) {
      request.addFirsts(tokens.first(range)).addLasts(tokens.last(range));
    }
    Call call = Call.newBuilder().setShardFragment(request).build();
    requested.add(part);
    spec.meter().recordRequest(part.shard);
    if (fanOut != null) {
      fanOut.sent(part.shard);
    }
    CompletableFuture<CallResult> answer =
        spec.calls().send(OpKind.READ_CALL, call, part.shard, part.map.epoch(), reservation);
    part.inFlight = answer;
    var _ =
        answer.whenComplete(
            (result, failure) -> responses.add(new ShardResponse(part, result, failure)));
  }

  /// Requests a page that comes before all other requested pages.
  private void requestFirst(Part part, @Nullable MessageReservation reservation) {
    requestPage(part, reservation);
    requested.addFirst(requested.removeLast());
  }

  /// Requests a page again. In a repeatable order, the part keeps its turn.
  private void retry(Part part, @Nullable MessageReservation reservation) {
    if (repeatableOrder) {
      requestFirst(part, reservation);
    } else {
      unrequested.add(part);
    }
  }

  @Override
  public byte @Nullable [] next() {
    while (!isFinished()) {
      Subranges divided = subranges;
      if (divided != null) {
        byte[] output = divided.next();
        if (output != null) {
          return output;
        }
        subranges = null;
        continue;
      }
      boolean continued = restOfPage != null;
      prefetch();
      Page page = page();
      if (page.isDivision()) {
        divide(page);
        continue;
      }
      repeatedBytes = (continued ? repeatedBytes : 0) + page.bytes();
      continueTurn(page);
      if (report(page) || continued) {
        return page.response.getOutput().toByteArray();
      }
    }
    return null;
  }

  /// Returns whether {@link #next} is known to have no more pages.
  boolean isFinished() {
    return subranges == null && restOfPage == null && requested.isEmpty() && unrequested.isEmpty();
  }

  /// A shard keeps its turn until it reaches the end of the earlier attempt's page.
  private void continueTurn(Page page) {
    ByteString earlier = earlierEnd(page.part);
    if (earlier != null && !earlier.equals(endOf(page))) {
      restOfPage = page.part.from(page.resume());
      return;
    }
    if (earlier == null && pageEnds != null) {
      pageEnds.add(page.part.shard, endOf(page).toByteArray());
    }
    continueAfter(page);
  }

  /// What follows the subranges is requested after them, when the shard can divide it again.
  private void divide(Page page) {
    List<ByteString> bounds = new ArrayList<>(List.of(page.part.start));
    bounds.addAll(page.response.getBoundariesList());
    bounds.add(endOf(page));
    Subranges divided =
        new Subranges(
            bounds, page.response.getParallelism(), (from, to) -> subrange(page.part, from, to));
    subranges = divided;
    if (cancelled) {
      divided.cancel();
    }
    addRest(page);
  }

  private RunningScan subrange(Part whole, ByteString from, ByteString to) {
    RunningScan scan = new RunningScan(spec, to);
    scan.repeatableOrder = repeatableOrder;
    scan.pageEnds = pageEnds;
    scan.onPage = counts -> onPage.accept(counts);
    scan.unrequested.add(whole.from(from));
    scan.prefetch();
    return scan;
  }

  /// Reports a page's counts, and returns whether it has output.
  private boolean report(Page page) {
    onPage.accept(
        new PageCounts(
            page.response.getRowsRead(),
            page.response.getRowsMatched(),
            page.response.getColocatedRowsReadList()));
    return !page.response.getOutput().isEmpty();
  }

  private void continueAfter(Page page) {
    addRest(page);
    prefetch();
  }

  private void addRest(Page page) {
    if (!page.resume().isEmpty() && !page.resume().equals(end)) {
      unrequested.add(page.part.from(page.resume()));
    }
  }

  @Override
  public byte @Nullable [] nextLowest() {
    while (!isLowestHeld()) {
      holdPage();
    }
    if (held.isEmpty()) {
      return null;
    }
    // Continues the lowest pages, among them all that end where the one to return does.
    int ahead = sizer == null ? 0 : sizer.readAhead();
    while (!uncontinued.isEmpty()
        && (held.size() - uncontinued.size() <= ahead
            || PAGE_ORDER.compare(uncontinued.element(), held.element()) <= 0)) {
      continueAfter(uncontinued.remove());
    }
    Page page = held.remove();
    heldBytes -= page.bytes();
    var _ = report(page);
    return page.response.getOutput().toByteArray();
  }

  /// Returns the size of the pages that have arrived for {@link #nextLowest}.
  long heldBytes() {
    return heldBytes;
  }

  /// Returns whether no page that is still to arrive can end below those that are held.
  private boolean isLowestHeld() {
    Page lowest = held.peek();
    return unrequested.isEmpty()
        && requested.stream()
            .allMatch(
                part -> lowest != null && END_ORDER.compare(part.start, lowest.resume()) >= 0);
  }

  private void holdPage() {
    divisible = false;
    Page page = page();
    if (!page.isDivision() && (sizer == null || sizer.admit(page.response, heldBytes))) {
      heldBytes += page.bytes();
      held.add(page);
      uncontinued.add(page);
    } else {
      unrequested.addFirst(page.part);
    }
    prefetch();
  }

  @Override
  public byte @Nullable [] truncate() {
    while (!requested.isEmpty() || !unrequested.isEmpty()) {
      holdPage();
    }
    if (held.isEmpty() || held.element().resume().isEmpty()) {
      return null;
    }
    end = held.element().resume();
    for (Page page : held) {
      if (!page.resume().equals(end) && END_ORDER.compare(page.part.start, end) < 0) {
        unrequested.add(page.part);
      }
    }
    held.removeIf(page -> !page.resume().equals(end));
    heldBytes = held.stream().mapToLong(Page::bytes).sum();
    uncontinued.removeIf(page -> !page.resume().equals(end));
    return end.toByteArray();
  }

  @Override
  public void onPage(Consumer<PageCounts> listener) {
    onPage = listener;
  }

  /// Returns the next page from any shard. At least one page must be outstanding.
  private Page page() {
    while (true) {
      MessageReservation reservation = spec.reservations().get();
      if (restOfPage != null || requested.isEmpty()) {
        if (reservation != null) {
          reservation.markUnused();
        }
        requestFirst(restOfPage == null ? unrequested.remove() : restOfPage, reservation);
        restOfPage = null;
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
        reassign(answered.part, reservation);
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
      spec.meter().recordRetry();
      unblock(part, page);
      retry(part, reservation);
      return null;
    }
    part.retries = 0;
    if (part.shortenedTo != null && page.getResume().isEmpty()) {
      page = page.toBuilder().setResume(part.shortenedTo).build();
    }
    Page received = new Page(part, page);
    ByteString earlier = earlierEnd(part);
    // The first pages are requested before their earlier ends are known.
    if (earlier != null
        && (received.isDivision() || END_ORDER.compare(endOf(received), earlier) > 0)) {
      retry(part, reservation);
      return null;
    }
    int bytes = page.getOutput().size();
    spec.meter().recordBytes(bytes);
    if (reservation != null && bytes > MessageMemoryPool.SMALL_BYTES) {
      reservation.markUnused();
      reservation.forceReserve(bytes);
    }
    return received;
  }

  /// Reassigns the rest of a part to the shards that own its tokens now.
  private void reassign(Part part, @Nullable MessageReservation reservation) {
    spec.meter().recordRetry();
    ShardMap map = spec.calls().mapAfter(part.refusals++);
    if (map.epoch() == part.map.epoch()) {
      if (part.refusals > REFUSALS_MAX) {
        throw new HalcyonException(new Failure.Unavailable("the hash ring keeps changing"));
      }
      retry(part, reservation);
      return;
    }
    TokenSet left = part.tokens == null ? part.map.tokensOf(part.shard) : part.tokens;
    if (part.shard == Ring.NO_OWNER) {
      left = PlacementGroups.tokens(StoredKey.group(part.start.toByteArray()));
    }
    IntFunction<List<FragmentWrite>> writesOf = spec.writesByShard(map);
    for (int shard : map.ownersOf(left)) {
      TokenSet owned = map.tokensOf(shard);
      TokenSet own = left.intersection(owned);
      unrequested.add(
          new Part(shard, map, own.equals(owned) ? null : own, writesOf.apply(shard), part.start));
    }
    divisible &= unrequested.size() == 1;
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
    if (responses.isEmpty()) {
      CpuYield.beforeWait();
    }
    try {
      return responses.take();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new HalcyonException(new Failure.Unavailable("interrupted"));
    }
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
      spec.pusher().accept(Lists.map(page.getBlockingList(), ByteString::toByteArray));
      BlockingShardClient.pause(BACKOFF.delay(part.retries));
    }
    part.retries++;
  }

  /// Fails the call in progress, or the next one. Callable from any thread.
  public void cancel() {
    responses.add(new ShardResponse(null, null, cancellation()));
    cancelled = true;
    Subranges divided = subranges;
    if (divided != null) {
      divided.cancel();
    }
  }

  static HalcyonException cancellation() {
    return new HalcyonException(
        new Failure.TxnEnded(Failure.EndCause.UNKNOWN, "the transaction is rolled back"));
  }

  @Override
  public void close() {
    Subranges divided = subranges;
    if (divided != null) {
      divided.close();
      subranges = null;
    }
    for (Part part : requested) {
      if (part.inFlight != null) {
        part.inFlight.cancel(false);
      }
    }
    restOfPage = null;
    requested.clear();
    unrequested.clear();
    held.clear();
    uncontinued.clear();
    prefetched.releaseAll();
    heldMemory.releaseAll();
  }
}
