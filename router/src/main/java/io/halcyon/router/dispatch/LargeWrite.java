package io.halcyon.router.dispatch;

import io.halcyon.core.failure.Failure;
import io.halcyon.router.shardmap.ShardRoute;
import io.halcyon.rpc.FrameConnection;
import java.time.Duration;
import java.util.function.Consumer;

/// One attempt of a large write. It passes through its node's {@link WriteWindow} and reports its
/// outcome to the window.
///
/// @param believed the cached leader at the time when the node was chosen
/// @param sending sends the operation with the given reply handler
record LargeWrite(
    Dispatcher dispatcher,
    Operation operation,
    ShardRoute route,
    long believed,
    Consumer<FrameConnection.ReplyHandler> sending)
    implements WriteWindow.Write {

  @Override
  public boolean stays() {
    return route.leader() == believed && operation.completion.wanted();
  }

  @Override
  public void send(WriteWindow.Place place) {
    sending.accept(
        new FrameConnection.ReplyHandler() {
          @Override
          public void reply(byte[] answer) {
            place.answered();
            operation.reply(answer);
          }

          @Override
          public void failed(Failure failure, boolean sent) {
            try {
              // Do this first, so that queued writes see the updated leader cache.
              operation.failed(failure, sent);
            } finally {
              switch (failure) {
                case Failure.Overloaded _, Failure.DeadlineExceeded _ -> place.congested();
                case Failure.Blocked _ -> place.answered();
                default -> place.leave();
              }
            }
          }
        });
  }

  @Override
  public void turnAway() {
    dispatcher.attempt(operation);
  }

  @Override
  public void tooLate(Duration usual) {
    Dispatcher.giveUp(
        operation,
        new Failure.Overloaded(
            "too many large writes are queued for shard s%d to meet this write's deadline"
                .formatted(route.shard()),
            usual));
  }
}
