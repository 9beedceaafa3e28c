package io.halcyon.txn.participant;

import io.halcyon.core.failure.Failure;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The context of one participant step: its time and the effects produced so far.
final class ParticipantStep {
  static final WaitReason SETTLED = new WaitReason.Settled();

  /// Limits the bytes of rows in the responses of one step, which may wake any number of reads.
  private static final long ROW_BYTES_MAX = 8 << 20;

  /// Smaller responses are always sent.
  private static final long SMALL_BYTES = 16 << 10;

  private final StepTime now;
  private final List<Effect> effects = new ArrayList<>();
  private final List<Input> followUps = new ArrayList<>();
  private long rowBytes;

  ParticipantStep(StepTime now) {
    this.now = now;
  }

  long hlc() {
    return now.hlc();
  }

  long millis() {
    return now.monotonicMillis();
  }

  /// Returns the time up to which a coordinator's silence counts against it.
  long silenceMillis() {
    return now.monotonicMillis() - now.graceMillis();
  }

  void add(Effect effect) {
    effects.add(effect);
  }

  /// Responds to a call once the floor has passed `shown`. If the step has exceeded its row budget,
  /// a large response is replaced by `Overloaded`, and the sender retries as after a lost response.
  WaitReason reply(Call call, Response response, long shown) {
    long bytes = response.rowBytes();
    if (bytes > SMALL_BYTES && rowBytes >= ROW_BYTES_MAX) {
      refuse(call, Failure.Overloaded.noRoom(bytes));
    } else {
      rowBytes += bytes;
      respond(call, new Effect.Reply(call.id, response, shown, call.lockWaitMillis(millis())));
    }
    return ParticipantStep.SETTLED;
  }

  WaitReason drop(Call call) {
    respond(call, new Effect.Drop(call.id));
    return ParticipantStep.SETTLED;
  }

  void refuse(Call call, Failure failure) {
    respond(call, new Effect.Refuse(call.id, failure));
  }

  private void respond(Call call, Effect answer) {
    call.dropPrefetched();
    if (call.id != Call.INTERNAL) {
      effects.add(answer);
    }
  }

  /// Queues another input for the participant to process at the end of this step.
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
