package io.halcyon.router.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.wire.OpKind;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.proto.internal.v1.CallResult;
import io.halcyon.proto.internal.v1.ShardScanRequest;
import io.halcyon.proto.internal.v1.ShardScanResponse;
import io.halcyon.proto.v1.ScanRequest;
import io.halcyon.proto.v1.ScanResponse;
import io.halcyon.router.dispatch.Completion;
import io.halcyon.router.dispatch.Dispatcher;
import io.halcyon.router.dispatch.Operation;
import io.halcyon.router.history.ProtectedTimestamps;
import io.halcyon.router.shardmap.ShardMap;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds one page of an ordered scan over all shards, at one timestamp.
///
/// If neither the request nor its page token has a timestamp, the first shard assigns it and the
/// others read at it (docs/internals/read-write-path.md#get-and-scan). Each shard is asked for
/// about its share of the items that the page still needs, so that the buffered data stays near two
/// pages. If the ring changes, all lanes restart after the last merged key, so no key is missed or
/// returned twice.
///
/// Guarded by its own lock; sends and completions happen outside of it.
final class ScanCall {
  // A piece exceeds its share up to these sizes, so that short scans take one round trip. The more
  // shards, the less each adds.
  private static final int PIECE_ITEMS = 16;
  private static final int PIECE_ITEMS_MIN = 4;
  private static final int ITEMS_OF_ALL_PIECES = 2_048;
  private static final int PIECE_BYTES = 64 << 10;

  private static final int EMPTY_PIECES_MAX = 1_000;

  private record PieceRequest(
      int generation, int lane, int shard, long epoch, ShardScanRequest piece) {}

  private final Dispatcher dispatcher;
  private final ProtectedTimestamps protectedTimestamps;
  private final ScanConfig config;
  private final ScanRequest request;
  private final long deadlineNanos;
  private final KvRequestHandler.AdmittedOperation completion;

  // Guarded by this.
  private ScanRange whole = new ScanRange(ByteString.EMPTY, ByteString.EMPTY, false);
  private @Nullable ScanMerge merge;
  private List<Integer> shards = List.of();
  private long epoch;
  private long readAt;
  private int generation;
  private int rounds;
  private int emptyPieces;
  private boolean ended;

  ScanCall(
      Dispatcher dispatcher,
      ProtectedTimestamps protectedTimestamps,
      ScanConfig config,
      ScanRequest request,
      long deadlineNanos,
      KvRequestHandler.AdmittedOperation completion) {
    this.dispatcher = dispatcher;
    this.protectedTimestamps = protectedTimestamps;
    this.config = config;
    this.request = request;
    this.deadlineNanos = deadlineNanos;
    this.completion = completion;
  }

  void start() {
    synchronized (this) {
      try {
        prepare();
      } catch (HalcyonException invalid) {
        ended = true;
        completion.failed(invalid.failure());
        return;
      }
    }
    dispatcher.withMap(0, deadlineNanos, this::begin, this::fail);
  }

  private void prepare() {
    whole = ScanRange.within(request.getStart(), request.getEnd(), request.getReverse());
    readAt = request.getOptions().getAtTimestamp();
    ScanRange rest = whole;
    if (!request.getPageToken().isEmpty()) {
      PageToken token = PageToken.decode(request.getPageToken(), whole);
      readAt = token.timestamp();
      rest = whole.after(token.lastKey());
    }
    int items = config.pageItems(request.getLimit());
    merge = new ScanMerge(rest, 0, items, config.pageBytesMax());
  }

  /// Opens a lane for each shard of the map.
  private void begin(ShardMap map) {
    synchronized (this) {
      if (ended || merge == null) {
        return;
      }
      generation++;
      epoch = map.epoch();
      shards = merge.remainingIsEmpty() ? List.of() : map.unpinnedShards();
      merge.restart(shards.size());
    }
    proceed();
  }

  private void proceed() {
    List<PieceRequest> requests;
    byte[] answer = null;
    synchronized (this) {
      if (ended || merge == null) {
        return;
      }
      merge.advance();
      if (merge.isComplete()) {
        ended = true;
        answer = answer(merge);
        requests = List.of();
      } else {
        requests = nextRequests(merge);
      }
    }
    if (answer != null) {
      completion.ok(answer);
      return;
    }
    requests.forEach(this::send);
  }

  private List<PieceRequest> nextRequests(ScanMerge merging) {
    List<PieceRequest> requests = new ArrayList<>();
    for (int lane = merging.nextEmptyLane(); lane >= 0; lane = merging.nextEmptyLane()) {
      requests.add(
          new PieceRequest(generation, lane, shards.get(lane), epoch, piece(merging, lane)));
      if (readAt == 0) {
        break; // this shard assigns the timestamp; the others are read afterwards
      }
    }
    return requests;
  }

  private ShardScanRequest piece(ScanMerge merging, int lane) {
    ScanRange rest = merging.remaining(lane);
    int share = merging.missingItems() / shards.size();
    int least = Math.clamp(ITEMS_OF_ALL_PIECES / shards.size(), PIECE_ITEMS_MIN, PIECE_ITEMS);
    int items = Math.max(least, share + share / 4 + 1);
    int shareBytes = Math.ceilDiv(config.pageBytesMax(), shards.size());
    int bytes = Math.clamp(PIECE_BYTES, shareBytes, 2 * shareBytes);
    return ShardScanRequest.newBuilder()
        .setStart(rest.start())
        .setEnd(rest.end())
        .setReverse(rest.reverse())
        .setLimit(Math.min(items, merging.missingItems()))
        .setLimitBytes(bytes)
        .setReadTimestamp(readAt)
        .setKeysOnly(request.getKeysOnly())
        .setMaxStalenessMillis(request.getOptions().getMaxStalenessMillis())
        .build();
  }

  private void send(PieceRequest pieceRequest) {
    byte[] body =
        completion.encodeRead(Call.newBuilder().setShardScan(pieceRequest.piece()).build());
    Completion whenDone =
        completion.forSubRequest(
            answer -> received(pieceRequest, answer),
            failure -> {
              if (failure instanceof Failure.NotOwner) {
                ringMoved(pieceRequest);
              } else {
                fail(failure);
              }
            });
    Operation operation =
        new Operation(OpKind.READ_CALL, body, 0, body.length, deadlineNanos, whenDone);
    if (pieceRequest.piece().getMaxStalenessMillis() > 0) {
      operation.fromAnyReplica();
    }
    dispatcher.sendToShard(operation, pieceRequest.shard(), pieceRequest.epoch());
  }

  private void received(PieceRequest pieceRequest, byte[] answer) {
    try {
      ShardScanResponse piece = CallResult.parseFrom(answer).getShardScan();
      synchronized (this) {
        if (ended || merge == null || pieceRequest.generation() != generation) {
          return;
        }
        take(pieceRequest, piece, merge);
      }
    } catch (InvalidProtocolBufferException e) {
      fail(
          new Failure.Internal(
              "malformed answer of s" + pieceRequest.shard() + ": " + e.getMessage()));
      return;
    } catch (HalcyonException e) {
      fail(e.failure());
      return;
    }
    proceed();
  }

  private void take(PieceRequest pieceRequest, ShardScanResponse piece, ScanMerge merging) {
    if (readAt == 0) {
      readAt = piece.getReadTimestamp();
    }
    if (readAt <= 0) {
      throw new HalcyonException(
          new Failure.Internal(
              "s" + pieceRequest.shard() + " did not say at which timestamp it scanned"));
    }
    boolean stuck =
        piece.getItemsCount() == 0
            && piece.getMore()
            && (piece.getResume().isEmpty() || piece.getResume().equals(origin(pieceRequest)));
    if (stuck && ++emptyPieces > EMPTY_PIECES_MAX) {
      throw new HalcyonException(
          new Failure.Unavailable("s" + pieceRequest.shard() + " makes no progress in a scan"));
    }
    merging.add(pieceRequest.lane(), piece.getItemsList(), piece.getMore(), piece.getResume());
  }

  private static ByteString origin(PieceRequest pieceRequest) {
    return pieceRequest.piece().getReverse()
        ? pieceRequest.piece().getEnd()
        : pieceRequest.piece().getStart();
  }

  private void ringMoved(PieceRequest pieceRequest) {
    int round;
    synchronized (this) {
      if (ended || pieceRequest.generation() != generation) {
        return;
      }
      generation++;
      round = ++rounds;
    }
    dispatcher.withMap(round, deadlineNanos, this::begin, this::fail);
  }

  private void fail(Failure failure) {
    synchronized (this) {
      if (ended) {
        return;
      }
      ended = true;
    }
    completion.failed(failure);
  }

  private byte[] answer(ScanMerge merged) {
    ScanResponse.Builder response =
        ScanResponse.newBuilder().addAllItems(merged.page()).setReadTimestamp(Math.max(0, readAt));
    completion.setKeys(response.getItemsCount(), 0);
    if (!merged.isExhausted()) {
      ByteString last = merged.page().getLast().getKey();
      PageToken next = new PageToken(whole.reverse(), readAt, whole.digest(), last);
      response.setNextPageToken(next.encode());
      protectedTimestamps.protectPagedRead(readAt, () -> "a key-value scan with pages left");
    }
    return CallResult.newBuilder().setScan(response).build().toByteArray();
  }
}
