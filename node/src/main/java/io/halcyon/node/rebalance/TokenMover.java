package io.halcyon.node.rebalance;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.node.cluster.Peers;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.proto.internal.v1.MoveTerms;
import io.halcyon.proto.internal.v1.MoveTokensRequest;
import io.halcyon.proto.internal.v1.MoveTokensResponse;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.TokenMove;
import io.halcyon.txn.movement.MoveRecord;
import io.halcyon.txn.movement.MoveSession;
import io.halcyon.txn.movement.Movement;
import io.halcyon.txn.movement.Step;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves tokens until the ring matches the target ring. Runs at the system shard's leader.
///
/// All essential progress is in the cluster state, so a successor takes over a move in progress.
/// {@link #round} is called by one thread at a time. It returns when there is nothing to do or a
/// step has failed; the next call continues.
public final class TokenMover {
  private static final Logger log = LoggerFactory.getLogger(TokenMover.class);

  private static final Duration PROGRESS = Duration.ofSeconds(1);
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final int TRIES = 30;

  /// Access to the cluster state in the system shard. Calls throw `HalcyonException`.
  public interface Records {
    ClusterState current();

    ClusterState change(UnaryOperator<ClusterState> change);
  }

  private final Records records;
  private final MoveCalls calls;
  private final PhysicalClock clock;

  /// The copy progress of the current move; valid as long as no other mover has driven it since.
  private @Nullable CopyProgress progress;

  /// The address of the source replica whose copy last had to restart in this move.
  private String failedSource = "";

  /// The last session that this mover started.
  private MoveSession lastSession = MoveSession.NONE;

  public TokenMover(Records records, Peers peers, PhysicalClock clock) {
    this.records = records;
    this.calls = new MoveCalls(peers);
    this.clock = clock;
  }

  /// Returns whether the token move in progress would have to restart if the shard's leader
  /// changed.
  public static boolean needsLeader(ClusterState state, ShardId shard) {
    return state.hasTokenMove() && shard.value() == state.getTokenMove().getTo();
  }

  /// Continues the move in progress, then runs the remaining moves.
  public void round() {
    ClusterState state = records.current();
    while (state.hasTokenMove() || (state.hasRingChange() && !TokenMoves.paused(state))) {
      if (!state.hasTokenMove()) {
        state = records.change(TokenMoves::begun);
      }
      if (!state.hasTokenMove()) {
        return;
      }
      finish(state);
      state = records.current();
    }
  }

  /// Finishes the move in progress. After a failed step, a new session takes over at once, because
  /// the tokens may be unavailable.
  private void finish(ClusterState begun) {
    ClusterState state = begun;
    for (int tries = 1; ; tries++) {
      try {
        new Run(state).finish();
        return;
      } catch (HalcyonException e) {
        log.atInfo()
            .addKeyValue("move", state.getTokenMove().getId())
            .addKeyValue("failure", e.failure().message())
            .log("movement of tokens is taken over");
        boolean deposed =
            e.failure() instanceof Failure.NotLeader f && f.shard().equals(ShardId.SYSTEM);
        if (deposed || tries == TRIES) {
          throw e;
        }
        RecordCopy.pause(PAUSE);
        state = records.current();
        if (!state.hasTokenMove()) {
          return;
        }
      }
    }
  }

  /// One token move, from the moment this node takes it over.
  private final class Run {
    private final Movement movement;
    private ClusterState state;

    /// The address of the target's leader. If that node also hosts the source, it reads locally.
    private String copier = "";

    private long reportedNanos;
    private MoveTerms terms = MoveTerms.getDefaultInstance();

    Run(ClusterState state) {
      this.state = state;
      this.movement =
          new Movement(TokenMoves.record(state.getTokenMove()), !TokenMoves.wanted(state));
    }

    void finish() {
      Step step;
      do {
        step = movement.next();
        boolean yes = perform(step);
        movement.done(yes, state.getRing().getEpoch());
        if (step instanceof Step.Copy && !TokenMoves.wanted(state)) {
          movement.cancel();
        }
      } while (!(step instanceof Step.Finish));
    }

    private boolean perform(Step step) {
      return switch (step) {
        case Step.Write write -> write(write.record(), after -> after);
        case Step.Admit admit -> {
          MoveCalls.NodeResponse admitted =
              calls.callLeaderWithAddress(
                  state,
                  state.getTokenMove().getTo(),
                  request(MoveTokensRequest.Step.ADMIT, admit.session()));
          copier = admitted.address();
          yield admitted.response().getOwned();
        }
        case Step.ClearTarget clear ->
            resume(clear.session()) || clear(state.getTokenMove().getTo(), clear.session());
        case Step.Follow _ -> {
          if (progress == null) {
            MoveSession session = movement.record().session();
            String source =
                calls.callAnyReplica(
                    state,
                    state.getTokenMove().getFrom(),
                    copier,
                    failedSource,
                    request(MoveTokensRequest.Step.FOLLOW, session));
            progress = new CopyProgress(source, session.attempt());
          }
          yield true;
        }
        case Step.Copy copy -> copy(copy.session());
        case Step.Release release -> {
          log(release, "tokens given up");
          terms =
              adoptRingAtSource(RingCodec.toRecord(TokenMoves.handedOver(state, release.epoch())));
          progress().onReleased();
          yield true;
        }
        case Step.Drain drain -> {
          MoveTokensResponse part;
          do {
            // These records can no longer be written.
            MoveTokensRequest.Builder slice = slice(drain.session(), 0).setEpoch(drain.epoch());
            part = calls.callLeader(state, state.getTokenMove().getTo(), slice);
            var _ = progress().onSliceCopied(slice, part, clock.monotonicNanos(), 0);
          } while (part.getMore());
          terms =
              terms.toBuilder()
                  .setHistoryFrom(Math.max(terms.getHistoryFrom(), part.getHistoryFrom()))
                  .setForgottenBeforeMillis(
                      Math.max(terms.getForgottenBeforeMillis(), part.getForgottenBeforeMillis()))
                  .build();
          yield true;
        }
        case Step.Install install -> {
          var _ =
              calls.callLeader(
                  state,
                  state.getTokenMove().getTo(),
                  request(MoveTokensRequest.Step.INSTALL, install.session())
                      .setRing(RingCodec.toRecord(TokenMoves.handedOver(state, install.epoch())))
                      .setTerms(terms));
          yield true;
        }
        case Step.Restore restore -> {
          var _ = adoptRingAtSource(TokenMoves.reopened(state, restore.epoch()));
          yield true;
        }
        case Step.Reopen reopen -> write(reopen.record(), after -> reopened(after, reopen.epoch()));
        case Step.Publish publish -> write(publish.record(), after -> published(after, publish));
        case Step.ClearSource _ ->
            TokenMoves.sourceEnds(state)
                || clear(
                    state.getTokenMove().getFrom(), new MoveSession(movement.record().id(), 0));
        case Step.Finish finish -> {
          MoveRecord record = movement.record();
          log(finish, finish.moved() ? "tokens moved" : "movement of tokens undone");
          state = records.change(before -> TokenMoves.finished(before, record));
          yield true;
        }
      };
    }

    private void log(Step step, String event) {
      TokenMove move = state.getTokenMove();
      log.atInfo()
          .addKeyValue("move", move.getId())
          .addKeyValue("from", "s" + move.getFrom())
          .addKeyValue("to", "s" + move.getTo())
          .addKeyValue("vnodes", move.getTokensCount())
          .addKeyValue("bytes", progress == null ? move.getBytes() : progress.bytes())
          .addKeyValue("step", step.getClass().getSimpleName())
          .log(event);
    }

    private ClusterState reopened(ClusterState after, long epoch) {
      return TokenMoves.withRing(
          after, TokenMoves.reopened(after, epoch), Set.of(after.getTokenMove().getFrom()));
    }

    private ClusterState published(ClusterState after, Step.Publish publish) {
      TokenMove move = after.getTokenMove();
      return TokenMoves.withRing(
          after,
          RingCodec.toRecord(TokenMoves.handedOver(after, publish.record().epoch())),
          Set.of(move.getFrom(), move.getTo()));
    }

    /// Commits the move's record, together with a dependent change to the cluster state.
    private boolean write(MoveRecord after, UnaryOperator<ClusterState> more) {
      MoveRecord before = movement.record();
      state =
          records.change(now ->
              TokenMoves.written(now, before, after)
                  .map(more)
                  .orElseThrow(() ->
                      new HalcyonException(
                          new Failure.Unavailable("somebody else has taken the movement over"))));
      if (!before.session().equals(lastSession)) {
        progress = null;
        failedSource = "";
      }
      lastSession = after.session();
      return true;
    }

    private MoveTokensRequest.Builder request(MoveTokensRequest.Step step, MoveSession session) {
      TokenMove move = state.getTokenMove();
      TokenSet tokens = RingCodec.parse(state.getRing()).tokensOf(TokenMoves.tokens(move));
      MoveTokensRequest.Builder request =
          MoveTokensRequest.newBuilder()
              .setStep(step)
              .setMove(session.move())
              .setAttempt(session.attempt());
      for (int i = 0; i < tokens.size(); i++) {
        request.addFirsts(tokens.first(i)).addLasts(tokens.last(i));
      }
      return request;
    }

    private MoveTerms adoptRingAtSource(io.halcyon.proto.v1.RingRecord ring) {
      return calls
          .callLeader(
              state,
              state.getTokenMove().getFrom(),
              request(MoveTokensRequest.Step.OWN, movement.record().session()).setRing(ring))
          .getTerms();
    }

    private boolean clear(int shard, MoveSession session) {
      ByteString from = ByteString.EMPTY;
      MoveTokensResponse cleared;
      do {
        cleared =
            calls.callLeader(
                state, shard, request(MoveTokensRequest.Step.CLEAR, session).setCursor(from));
        from = cleared.getCursor();
      } while (cleared.getMore());
      return true;
    }

    /// Resumes the copy of earlier sessions if possible, and returns whether it did. Otherwise
    /// discards their progress.
    private boolean resume(MoveSession session) {
      CopyProgress before = progress;
      boolean resumed =
          before != null
              && !movement.isCancelled()
              && before.tryResume()
              && calls
                  .callNode(
                      before.source(),
                      state.getTokenMove().getFrom(),
                      request(MoveTokensRequest.Step.FOLLOW, session)
                          .setResumes(before.followedSince()))
                  .getResumed();
      if (before != null && !movement.isCancelled()) {
        log.atInfo()
            .addKeyValue("move", session.move())
            .addKeyValue("bytes", before.bytes())
            .log(resumed ? "the copy goes on" : "the copy starts over");
        failedSource = resumed ? failedSource : before.source();
      }
      progress = resumed ? before : null;
      return resumed;
    }

    private CopyProgress progress() {
      return Objects.requireNonNull(progress, "no replica of the source is followed");
    }

    /// Copies one slice, and returns whether little is left.
    private boolean copy(MoveSession session) {
      long limit = state.getRingChange().getBytesPerSecond();
      long idle = progress().idleNanos(clock.monotonicNanos(), limit);
      RecordCopy.pause(Duration.ofNanos(Math.min(idle, PROGRESS.toNanos())));
      long begun = clock.monotonicNanos();
      MoveTokensRequest.Builder slice = slice(session, limit);
      MoveTokensResponse part = calls.callLeader(state, state.getTokenMove().getTo(), slice);
      boolean little = progress().onSliceCopied(slice, part, begun, limit);
      MoveRecord record = movement.record();
      long bytes = progress().bytes();
      if (clock.monotonicNanos() - reportedNanos > PROGRESS.toNanos()) {
        reportedNanos = clock.monotonicNanos();
        state = records.change(before -> TokenMoves.progressed(before, record, bytes));
      }
      while (TokenMoves.paused(state) && TokenMoves.wanted(state)) {
        little = false;
        RecordCopy.pause(PROGRESS);
        state = records.change(before -> before);
      }
      return little;
    }

    private MoveTokensRequest.Builder slice(MoveSession session, long limit) {
      MoveTokensRequest.Builder copy =
          request(MoveTokensRequest.Step.COPY, session).setSource(state.getTokenMove().getFrom());
      return progress().next(copy, clock.monotonicNanos(), limit);
    }
  }
}
