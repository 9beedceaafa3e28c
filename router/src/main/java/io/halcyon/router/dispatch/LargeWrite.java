package io.halcyon.router.dispatch;

import io.halcyon.core.failure.Failure;
import io.halcyon.router.shardmap.ShardRoute;
import io.halcyon.rpc.FrameConnection;
import java.time.Duration;
import java.util.function.Consumer;

/// One attempt of a large write. It passes through its node's {@link WriteWindow} and reports its
/// outcome to the window.
///
/// @param cachedLeader the cached leader at the time when the node was chosen
/// @param sender sends the operation with the given reply handler
record LargeWrite(
    Dispatcher dispatcher,
    Operation operation,
    ShardRoute route,
    long cachedLeader,
    Consumer<FrameConnection.ReplyHandler> sender)
    implements WriteWindow.Write {

  @Override
  public boolean isStillForNode() {
    return route.leader() == cachedLeader && operation.completion.isWanted();
  }

  @Override
  public void send(WriteWindow.Permit permit) {
    sender.accept(
        new FrameConnection.ReplyHandler() {
          @Override
          public void reply(byte[] answer) {
            permit.releaseCompleted();
            operation.reply(answer);
          }

          @Override
          public long onOverdue() {
            return operation.onOverdue();
          }

          @Override
          public int graceMillis() {
            return operation.graceMillis();
          }

          @Override
          public void failed(Failure failure, boolean sent) {
            try {
              // Do this first, so that queued writes see the updated leader cache.
              operation.failed(failure, sent);
            } finally {
              switch (failure) {
                case Failure.Overloaded _, Failure.DeadlineExceeded _ -> permit.releaseCongested();
                case Failure.Blocked _ -> permit.releaseCompleted();
                default -> permit.release();
              }
            }
          }
        });
  }

  @Override
  public void reroute() {
    dispatcher.attempt(operation);
  }

  @Override
  public void failTooLate(Duration usual) {
    if (dispatcher.tryRenewDeadline(operation)) {
      reroute();
      return;
    }
    Dispatcher.failLastAttempt(
        operation,
        new Failure.Overloaded(
            "too many large writes are queued for shard s%d to meet this write's deadline"
                .formatted(route.shard()),
            usual));
  }
}
