package io.halcyon.router.dispatch;

import io.halcyon.core.failure.Failure;
import io.halcyon.router.shardmap.ShardRoute;
import io.halcyon.rpc.FrameConnection;
import java.time.Duration;
import java.util.function.Consumer;

/// One try of a large write, which goes through its node's {@link WriteWindow} and tells that how
/// it has fared.
///
/// @param believed the leader as the route had it when the node was chosen
/// @param sending sends the operation, with who is to be told of its end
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
              // First, so that those who wait see what this has found out about the leader.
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
