package io.halcyon.txn.participant;

import io.halcyon.core.failure.Failure;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One step of a participant: its time, and what it has come to so far.
final class Turn {
  static final Wait SETTLED = new Wait.Settled();

  /// Bytes of rows in the answers of one step: it may wake any number of reads.
  private static final long ROW_BYTES_MAX = 8 << 20;

  /// Answers of fewer bytes are given in any case.
  private static final long SMALL_BYTES = 16 << 10;

  private final Now now;
  private final List<Effect> effects = new ArrayList<>();
  private final List<Input> followUps = new ArrayList<>();
  private long rowBytes;

  Turn(Now now) {
    this.now = now;
  }

  long hlc() {
    return now.hlc();
  }

  long millis() {
    return now.monotonicMillis();
  }

  void add(Effect effect) {
    effects.add(effect);
  }

  /// Answers a call; `shown` is what the floor must have passed. Rows for which the step has no
  /// room are dropped, like an answer that is lost: they are asked for again.
  Wait reply(Call call, Response response, long shown) {
    long bytes = response.rowBytes();
    if (bytes > SMALL_BYTES && rowBytes >= ROW_BYTES_MAX) {
      refuse(call, Failure.Overloaded.noRoom(bytes));
    } else {
      rowBytes += bytes;
      answer(call, new Effect.Reply(call.id, response, shown, call.lockWaitMillis(millis())));
    }
    return Turn.SETTLED;
  }

  Wait drop(Call call) {
    answer(call, new Effect.Drop(call.id));
    return Turn.SETTLED;
  }

  void refuse(Call call, Failure failure) {
    answer(call, new Effect.Refuse(call.id, failure));
  }

  private void answer(Call call, Effect answer) {
    call.dropPrefetched();
    if (call.id != Call.INTERNAL) {
      effects.add(answer);
    }
  }

  /// Has the participant take another input at the end of this step.
  void followUp(Input input) {
    followUps.add(input);
  }

  @Nullable Input nextFollowUp() {
    return followUps.isEmpty() ? null : followUps.removeFirst();
  }

  List<Effect> effects() {
    return List.copyOf(effects);
  }
}
