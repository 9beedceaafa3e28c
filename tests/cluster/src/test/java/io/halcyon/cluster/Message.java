package io.halcyon.cluster;

import java.util.concurrent.atomic.AtomicBoolean;

/// A request or a response in flight. Deliver or drop it once.
public final class Message {
  private final ShardCall call;
  private final Runnable delivery;
  private final Runnable loss;
  private final AtomicBoolean ended = new AtomicBoolean();

  Message(ShardCall call, Runnable delivery, Runnable loss) {
    this.call = call;
    this.delivery = delivery;
    this.loss = loss;
  }

  public ShardCall call() {
    return call;
  }

  /// Passes it on, without waiting for its effect. A request also arrives if the router has given
  /// up on it.
  public void deliver() {
    end(delivery);
  }

  /// Loses it as a broken connection does: the router learns at once that the outcome is unknown.
  public void drop() {
    end(loss);
  }

  private void end(Runnable action) {
    if (!ended.compareAndSet(false, true)) {
      throw new IllegalStateException("already delivered or dropped: " + call);
    }
    action.run();
  }

  void deliverUnlessEnded() {
    if (ended.compareAndSet(false, true)) {
      delivery.run();
    }
  }
}
