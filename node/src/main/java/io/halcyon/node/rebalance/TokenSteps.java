package io.halcyon.node.rebalance;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.node.cluster.Peers;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.node.replica.host.Replica;
import io.halcyon.node.replica.ownership.TokenOwnership;
import io.halcyon.proto.internal.v1.MoveTerms;
import io.halcyon.proto.internal.v1.MoveTokensRequest;
import io.halcyon.proto.internal.v1.MoveTokensResponse;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.raftstorage.engine.move.RecordPage;
import io.halcyon.txn.movement.MoveSession;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/// Executes the steps of token moves and splits on this node's replicas.
///
/// Thread-safe; calls block.
public final class TokenSteps {
  private static final int CLEAR_BYTES = 256 << 10;
  private static final Duration SLICE = Duration.ofSeconds(1);

  private final Peers peers;
  private final String address;
  private final PhysicalClock clock;
  private final Map<ShardId, TokenMoveSource> sources = new ConcurrentHashMap<>();

  /// @param address this node's advertised RPC address
  public TokenSteps(Peers peers, String address, PhysicalClock clock) {
    this.clock = clock;
    this.address = address;
    this.peers = peers;
  }

  /// Executes a step. All steps except `FOLLOW`, `READ` and `PREPARE_SPLIT` need the shard's
  /// leader.
  ///
  /// @throws HalcyonException if the step cannot run here or now, or its session was superseded
  public MoveTokensResponse execute(Replica replica, MoveTokensRequest request) {
    MoveSession session = new MoveSession(request.getMove(), request.getAttempt());
    TokenSet tokens = RingCodec.tokens(request.getFirstsList(), request.getLastsList());
    return switch (request.getStep()) {
      case FOLLOW -> follow(replica, session, tokens, request.getResumes());
      case READ -> {
        TokenMoveSource source = sources.get(replica.shard());
        if (source == null) {
          throw TokenMoveSource.trackingLost();
        }
        yield source.read(request, session);
      }
      case ADMIT -> done(requireLeader(replica).tokenOwnership().admit(session, tokens));
      case CLEAR -> clear(requireLeader(replica), request, session, tokens);
      case COPY ->
          new RecordCopy(requireLeader(replica), source(request, session), request, session, tokens)
              .run(sliceTimer());
      case OWN -> {
        TokenOwnership.HandoverState terms =
            requireLeader(replica).tokenOwnership().adoptRing(request.getRing());
        yield MoveTokensResponse.newBuilder()
            .setTerms(
                MoveTerms.newBuilder()
                    .setBound(terms.bound())
                    .setLocks(terms.locks())
                    .setForgottenBeforeMillis(terms.forgottenBefore())
                    .setHistoryFrom(terms.historyFrom()))
            .build();
      }
      case INSTALL -> {
        MoveTerms terms = request.getTerms();
        requireLeader(replica)
            .tokenOwnership()
            .install(
                request.getRing(),
                session,
                new TokenOwnership.HandoverState(
                    terms.getBound(),
                    terms.getForgottenBeforeMillis(),
                    terms.getHistoryFrom(),
                    terms.getLocks()));
        yield MoveTokensResponse.getDefaultInstance();
      }
      case PREPARE_SPLIT -> {
        replica.store().flush();
        yield MoveTokensResponse.getDefaultInstance();
      }
      case SPLIT -> {
        requireLeader(replica)
            .tokenOwnership()
            .split(request.getRing(), new ShardId(request.getChild()));
        yield MoveTokensResponse.getDefaultInstance();
      }
      case CONFIRM_SPLIT -> {
        if (requireLeader(replica).ownedEpoch() == 0) {
          throw new HalcyonException(
              new Failure.Unavailable("shard " + replica.shard() + " lacks its parent's data"));
        }
        yield MoveTokensResponse.getDefaultInstance();
      }
      case STEP_UNSPECIFIED, UNRECOGNIZED ->
          throw new HalcyonException(new Failure.Invalid("no step of a movement"));
    };
  }

  private MoveTokensResponse follow(
      Replica replica, MoveSession session, TokenSet tokens, int since) {
    if (since == 0) {
      sources.put(replica.shard(), TokenMoveSource.begin(session, replica, tokens));
      return MoveTokensResponse.getDefaultInstance();
    }
    TokenMoveSource before = sources.get(replica.shard());
    return MoveTokensResponse.newBuilder()
        .setResumed(before != null && before.resume(session, since))
        .build();
  }

  /// Returns a predicate that becomes true when a step has used up its time. A record count would
  /// not bound the time, because few of a store's records may belong to the move.
  private BooleanSupplier sliceTimer() {
    long begun = clock.monotonicNanos();
    return () -> clock.monotonicNanos() - begun > SLICE.toNanos();
  }

  /// Stops tracking for sources that were not read since the last call, unless the move is paused.
  /// The mover may have died.
  public void releaseIdleSources(ClusterState state) {
    sources.forEach((shard, source) -> {
      boolean waits = TokenMoves.paused(state) && source.move() == state.getTokenMove().getId();
      if (!source.checkAndResetUsed(waits) && sources.remove(shard, source)) {
        source.stopTracking();
      }
    });
  }

  /// Returns the reader of the source replica. A local replica is read without the network.
  private RecordCopy.Source source(MoveTokensRequest copy, MoveSession session) {
    TokenMoveSource here = sources.get(new ShardId(copy.getSource()));
    return here != null && copy.getSourceAddress().equals(address)
        ? read -> here.read(read, session)
        : read -> peers.moveTokens(copy.getSourceAddress(), read);
  }

  private static MoveTokensResponse done(boolean owned) {
    return MoveTokensResponse.newBuilder().setOwned(owned).build();
  }

  private static Replica requireLeader(Replica replica) {
    if (!replica.isLeading()) {
      throw new HalcyonException(new Failure.NotLeader(replica.shard(), replica.leaderHint()));
    }
    return replica;
  }

  /// Deletes one slice of the shard's records for tokens that it does not own.
  private MoveTokensResponse clear(
      Replica leader, MoveTokensRequest request, MoveSession session, TokenSet tokens) {
    boolean source = request.getAttempt() == 0;
    if (source) {
      TokenMoveSource ended = sources.remove(leader.shard());
      if (ended != null) {
        ended.stopTracking();
      }
    }
    RecordWrites writes = new RecordWrites(leader.shard());
    BooleanSupplier over = sliceTimer();
    byte[] cursor = request.getCursor().toByteArray();
    long bytes = 0;
    // Followers may have records of discarded tokens that the leader no longer finds.
    boolean discarded =
        !source && !tokens.intersection(leader.tokenOwnership().purge().discarded()).isEmpty();
    while (cursor != null && !over.getAsBoolean()) {
      RecordPage page =
          discarded
              ? leader.store().splits().planPurge(tokens, cursor, Purger.PAGE_BYTES)
              : leader.store().moves().records(tokens, cursor, CLEAR_BYTES, true);
      if (page.count() > 0) {
        writes.add(
            leader.internalWrites().writeRecords(source ? null : session, tokens, page.effects()));
      }
      bytes += page.effects().length;
      cursor = page.next();
    }
    writes.awaitAll();
    if (discarded && cursor == null) {
      leader.tokenOwnership().readmit(session, tokens);
    }
    return MoveTokensResponse.newBuilder()
        .setBytes(bytes)
        .setMore(cursor != null)
        .setCursor(cursor == null ? ByteString.EMPTY : ByteString.copyFrom(cursor))
        .build();
  }
}
