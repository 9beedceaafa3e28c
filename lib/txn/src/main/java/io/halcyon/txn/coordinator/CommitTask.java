package io.halcyon.txn.coordinator;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.lock.Blocker;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Request.Check;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.participant.Verdict;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Write;
import io.halcyon.txn.spill.BufferedWrite;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Commits a transaction, in one phase if possible and otherwise in two.
///
/// | phase | response | next |
/// |---|---|---|
/// | one phase (all on the anchor's shard) | `Ended` committed | return the result |
/// | one phase | `MustMove` (reads on other shards, or timestamp too high) | prepare |
/// | one phase or decide, after a ring change separated the writes | `NotDecided` | prepare |
/// | prepare (all shards but the anchor's) | `Prepared` from all, at p | refresh up to the greatest p |
/// | prepare of spilled writes (all shards) | `Prepared` for half a batch | the next batch |
/// | refresh | `Done` from all | decide |
/// | refresh, beyond an assumption's timestamp | | validate the assumption too |
/// | decide | past the commit deadline | abandon |
/// | decide | `MustMove` | refresh up to that timestamp, with a growing margin |
/// | decide, with the writes on the anchor's shard | `Ended` committed | return the result; resolve intents in the background |
/// | no writes, verifying locks | `Done` from all | return the result |
/// | any | `Changed`, `WriteConflict`, `LockLost`, deadlock | abandon |
/// | abandon, a commit may still happen | | record an abort at the anchor; the attempt fails |
/// | abandon otherwise | | the attempt fails |
/// | any | `Ended` aborted | the attempt fails |
/// | any, client gone | `Waiting` | record an abort if a commit may still happen; roll back |
final class CommitTask {
  private final Desk desk;
  private final Pusher pusher;
  private final Refresher refresher;
  private final Statement.Commit commit;
  private final CommitChecks checks;
  private final CommitEnd end;
  private int open;
  private long at;
  // The writes that are sent with the commit request and stored in its log entry.
  private List<Write> along = List.of();
  // The spilled writes that are not sent yet. More are sent when `refillAt` or fewer chunks are
  // pending.
  private @Nullable WriteBatches unsent;
  private int refillAt;
  private int moves;
  private boolean deserted;
  // Whether a prepare was retried, so that a duplicate may still arrive.
  private boolean copies;
  private long version;

  CommitTask(Desk desk, Pusher pusher, Refresher refresher, Statement.Commit commit) {
    this.desk = desk;
    this.pusher = pusher;
    this.refresher = refresher;
    this.commit = commit;
    this.checks = new CommitChecks(desk, commit);
    this.end = new CommitEnd(desk, commit);
  }

  void start(Turn turn) {
    Attempt attempt = desk.attempt();
    Key first = attempt.writes().first();
    TxnRef txn = first == null ? attempt.ref() : attempt.anchoredAt(first);
    if (txn != null && attempt.superseded()) {
      // The request only fetches the result of the attempt that committed.
      onePhase(turn, txn, List.of(), attempt.readAt(), List.of());
      return;
    }
    boolean unverified =
        attempt.locks().count() > 0 || (txn != null && refresher.defersLockedRows());
    if (attempt.writes().isEmpty() && unverified) {
      refresher.verifyLocks(turn, unlessChanged(next -> verified(next, txn)));
    } else {
      verified(turn, txn);
    }
  }

  private Refresher.Refreshed unlessChanged(Again then) {
    return new Refresher.Refreshed() {
      @Override
      public void unchanged(Turn next) {
        then.go(next);
      }

      @Override
      public void changed(Turn next, Conflict conflict) {
        end.abandon(next, conflict);
      }
    };
  }

  /// Continues when the locks are verified, or will be verified together with the writes.
  private void verified(Turn turn, @Nullable TxnRef txn) {
    Attempt attempt = desk.attempt();
    if (txn == null || (attempt.writes().isEmpty() && !commit.remember())) {
      // A read-only transaction commits at its snapshot and needs no transaction record.
      desk.release(turn);
      desk.finish(turn, new Answer.Committed(attempt.readAt(), commit.answer()));
      return;
    }
    checks.coverLocks();
    begin(turn, txn);
  }

  private void begin(Turn turn, TxnRef txn) {
    Attempt attempt = desk.attempt();
    version = desk.routing().version();
    if (attempt.writes().hasSpilled() && !attempt.decisionOpen()) {
      unsent = attempt.writes().batches(null);
      prepare(turn, txn, List.of());
      return;
    }
    List<List<Write>> pieces = desk.writePieces();
    ShardId anchor = desk.routing().shardOf(txn.anchor());
    boolean local =
        pieces.isEmpty()
            || (pieces.size() == 1
                && desk.routing().shardOf(pieces.getFirst().getFirst().key()).equals(anchor));
    if (local && checks.fit(anchor)) {
      List<Write> writes = pieces.isEmpty() ? List.of() : pieces.getFirst();
      onePhase(turn, txn, writes, writes.isEmpty() ? attempt.readAt() : checks.least(), List.of());
    } else if (attempt.decisionOpen() && local && desk.routing().fencesByEpoch()) {
      // Only reads or locks have moved. All writes are sent with the commit, so none gets an
      // intent.
      prepare(turn, txn, pieces);
    } else if (attempt.decisionOpen()) {
      // A one-phase commit may have succeeded before the keys were separated. Intents would then
      // write them twice.
      end.abandon(turn, Conflict.of(Conflict.Kind.ABORTED_BY_OTHER, null, null, 0));
    } else {
      prepare(turn, txn, pieces);
    }
  }

  private void onePhase(
      Turn turn, TxnRef txn, List<Write> writes, long atLeast, List<Verdict> known) {
    ShardId anchor = desk.routing().shardOf(txn.anchor());
    Map<ShardId, List<Check>> unchanged = checks.byShard();
    // Without writes the transaction commits at its snapshot, and only its response is stored.
    List<Check> here = writes.isEmpty() ? List.of() : unchanged.getOrDefault(anchor, List.of());
    boolean mayMove = writes.isEmpty() || unchanged.size() == (here.isEmpty() ? 0 : 1);
    Request.CommitOnePhase request =
        new Request.CommitOnePhase(
            txn, writes, here, atLeast, mayMove, commit.answer(), known, checks.notAfter());
    desk.attempt().asksForDecision(!known.isEmpty());
    desk.attempt().lockShards().add(anchor);
    decision(
        turn,
        txn,
        request,
        (next, response) -> {
          if (response instanceof Response.MustMove move) {
            at = move.least();
            prepare(next, txn, desk.writePieces());
          } else if (response instanceof Response.Waiting waiting) {
            await(next, txn, waiting, then -> onePhase(then, txn, writes, atLeast, known));
          } else if (response instanceof Response.Blocked blocked) {
            pusher.push(
                next,
                blocked,
                (then, verdicts) -> {
                  List<Verdict> all = new ArrayList<>(known);
                  all.addAll(verdicts);
                  onePhase(then, txn, writes, mayMove ? blocked.readAt() : atLeast, all);
                });
          } else if (!end.lost(next, response)) {
            throw Unexpected.answer(Request.CommitOnePhase.class, response);
          }
        });
  }

  /// Sends a request that may commit the transaction to the anchor.
  private void decision(Turn turn, TxnRef txn, Request request, Calls.Reaction otherwise) {
    desk.calls()
        .send(
            turn,
            Calls.Scope.STATEMENT,
            () -> desk.routing().shardOf(txn.anchor()),
            request,
            new Calls.Reaction() {
              @Override
              public void answered(Turn next, Response response) {
                if (!(response instanceof Response.Waiting)) {
                  pusher.waitsNoMore(next);
                }
                if (response instanceof Response.Ended ended) {
                  end.conclude(next, ended);
                } else if (response instanceof Response.TooOld) {
                  end.tooOld(next, txn);
                } else {
                  otherwise.answered(next, response);
                }
              }

              @Override
              public boolean again(Turn next) {
                end.missedAnswer();
                if (desk.routing().fencesByEpoch() && parted(txn, request)) {
                  regroup(next, txn);
                  return false;
                }
                if (request instanceof Request.Commit) {
                  return stillTogether(next, txn);
                }
                if (desk.routing().version() == version) {
                  return true;
                }
                // Keys that were on one shard may now be on several. If the transaction has
                // committed, the anchor's current shard reports that.
                begin(next, txn);
                return false;
              }
            });
  }

  /// Returns whether a ring change has separated a write of the commit request from its anchor.
  private boolean parted(TxnRef txn, Request decision) {
    ShardId anchor = desk.routing().shardOf(txn.anchor());
    return Lists.any(
        decision instanceof Request.CommitOnePhase whole ? whole.writes() : along,
        write -> !desk.routing().shardOf(write.key()).equals(anchor));
  }

  /// Falls back to two phases, unless the transaction was decided before the keys were separated.
  /// Shards now reject duplicates of the commit request, so the anchor's status is final.
  private void regroup(Turn turn, TxnRef txn) {
    desk.calls()
        .send(
            turn,
            Calls.Scope.STATEMENT,
            () -> desk.routing().shardOf(txn.anchor()),
            new Request.Status(txn),
            (next, response) -> {
              if (response instanceof Response.Ended ended) {
                end.conclude(next, ended);
              } else if (response instanceof Response.TooOld) {
                end.tooOld(next, txn);
              } else if (response instanceof Response.NotDecided) {
                copies = true;
                desk.attempt().mayLayOn(along);
                prepare(next, txn, desk.writePieces());
              } else {
                throw Unexpected.answer(Request.Status.class, response);
              }
            });
  }

  /// Returns whether the writes sent with the commit request are still on the anchor's shard. If
  /// not, fails the attempt, so that the next attempt routes the keys again.
  private boolean stillTogether(Turn turn, TxnRef txn) {
    ShardId anchor = desk.routing().shardOf(txn.anchor());
    for (Write write : along) {
      if (!desk.routing().shardOf(write.key()).equals(anchor)) {
        end.abandon(turn, Conflict.of(Conflict.Kind.ABORTED_BY_OTHER, null, write.key(), 0));
        return false;
      }
    }
    return true;
  }

  private void prepare(Turn turn, TxnRef txn, List<List<Write>> pieces) {
    // After the fallback some keys have intents, which only a prepare takes into account.
    boolean again = desk.attempt().preparing();
    desk.attempt().prepares();
    at = Math.max(at, Math.max(desk.attempt().readAt(), desk.attempt().locks().latest()));
    pieces.forEach(
        piece -> desk.attempt().lockShards().add(desk.routing().shardOf(piece.getFirst().key())));
    along = again ? List.of() : desk.alongWithDecision(txn, pieces);
    desk.attempt().laysNothingOn(along);
    List<List<Write>> prepared = new ArrayList<>(pieces);
    prepared.remove(along);
    open = prepared.size();
    prepared.forEach(piece -> prepareOne(turn, txn, piece));
    proceed(turn, txn);
  }

  /// Sends more spilled writes if few are pending, or refreshes if all writes are prepared.
  private void proceed(Turn turn, TxnRef txn) {
    if (unsent != null && open <= refillAt && unsent.hasNext()) {
      List<BufferedWrite> batch = unsent.next();
      desk.attempt().preparesUpTo(batch.getLast().key());
      List<List<Write>> pieces = desk.pieces(batch.iterator());
      open += pieces.size();
      refillAt = pieces.size() / 2;
      for (List<Write> piece : pieces) {
        desk.attempt().lockShards().add(desk.routing().shardOf(piece.getFirst().key()));
        prepareOne(turn, txn, piece);
      }
    } else if (open == 0) {
      refresh(turn, txn);
    }
  }

  private void prepareOne(Turn turn, TxnRef txn, List<Write> piece) {
    desk.calls()
        .send(
            turn,
            Calls.Scope.STATEMENT,
            () -> desk.routing().shardOf(piece.getFirst().key()),
            new Request.Prepare(txn, piece, desk.attempt().readAt()),
            new Calls.Reaction() {
              @Override
              public void answered(Turn next, Response response) {
                prepared(next, txn, piece, response);
              }

              @Override
              public boolean again(Turn next) {
                copies = true;
                return !moved(next, txn, piece);
              }
            });
  }

  /// Splits and resends a chunk whose keys are now on several shards; returns whether it did.
  private boolean moved(Turn turn, TxnRef txn, List<Write> piece) {
    Collection<List<Write>> parts = Pieces.byShard(desk.routing(), piece, Write::key);
    parts.forEach(
        part -> desk.attempt().lockShards().add(desk.routing().shardOf(part.getFirst().key())));
    if (parts.size() == 1) {
      return false;
    }
    open += parts.size() - 1;
    parts.forEach(part -> prepareOne(turn, txn, part));
    return true;
  }

  private void prepared(Turn turn, TxnRef txn, List<Write> piece, Response response) {
    if (!(response instanceof Response.Waiting)) {
      pusher.waitsNoMore(turn);
    }
    if (response instanceof Response.Prepared prepared) {
      at = Math.max(at, prepared.at());
      open--;
      proceed(turn, txn);
    } else if (response instanceof Response.Waiting waiting) {
      await(turn, txn, waiting, next -> prepareOne(next, txn, piece));
    } else if (response instanceof Response.Ended ended) {
      end.conclude(turn, ended);
    } else if (response instanceof Response.TooOld) {
      end.tooOld(turn, txn);
    } else {
      if (!copies) {
        desk.attempt().laysNothingOn(piece);
      }
      if (!end.lost(turn, response)) {
        throw Unexpected.answer(Request.Prepare.class, response);
      }
    }
  }

  /// A callback that continues the commit.
  private interface Again {
    void go(Turn turn);
  }

  private void await(Turn turn, TxnRef txn, Response.Waiting waiting, Again again) {
    if (deserted) {
      end.withdraw(turn);
      return;
    }
    long timeout = desk.lockTimeoutMillis();
    if (timeout > 0 && waiting.waitedMillis() >= timeout) {
      TxnRef other = waiting.blockers().stream().findFirst().map(Blocker::txn).orElse(null);
      end.abandon(
          turn,
          new Conflict(
              Conflict.Kind.LOCK_TIMEOUT, other, waiting.key(), 0, waiting.waitedMillis()));
      return;
    }
    pusher.chase(
        turn,
        txn,
        waiting,
        new Pusher.Chased() {
          @Override
          public void again(Turn next) {
            again.go(next);
          }

          @Override
          public void lost(Turn next, Conflict conflict) {
            end.abandon(next, conflict);
          }
        });
  }

  private void refresh(Turn turn, TxnRef txn) {
    checks.goUpTo(at);
    refresher.refresh(turn, at, unlessChanged(next -> decide(next, txn, true)));
  }

  /// @param altered whether this commit request differs from the previous one
  private void decide(Turn turn, TxnRef txn, boolean altered) {
    if (at > commit.notAfter()) {
      end.abandon(turn, Conflict.of(Conflict.Kind.TOO_LATE, null, null, at));
      return;
    }
    desk.attempt().asksForDecision(altered);
    decision(
        turn,
        txn,
        new Request.Commit(txn, at, checks.latest(at), commit.answer(), along),
        (next, response) -> {
          if (response instanceof Response.Waiting waiting) {
            await(next, txn, waiting, then -> decide(then, txn, false));
            return;
          }
          if (end.lost(next, response)) {
            return;
          }
          if (!(response instanceof Response.MustMove move)) {
            throw Unexpected.answer(Request.Commit.class, response);
          }
          moves++;
          if (moves > desk.config().movesMax()) {
            end.abandon(next, Conflict.of(Conflict.Kind.PUSHED, null, null, move.least()));
            return;
          }
          // Readers keep pushing during the refresh, so add a margin that grows with each move.
          long ahead = HlcTimestamp.packMillis(1L << Math.min(moves - 1, 6));
          at = Math.max(at, move.least()) + (moves > 1 ? ahead : 0);
          refresh(next, txn);
        });
  }

  /// Records that the client no longer waits for the result; see {@link Input.Deserted}.
  void desert(Turn turn) {
    if (!deserted && !desk.waitsFor().isEmpty()) {
      end.withdraw(turn);
    }
    deserted = true;
  }

  /// Handles a timeout after a commit request was sent.
  void leaveOpen(Turn turn, TxnRef txn) {
    end.leaveOpen(turn, txn);
  }
}
