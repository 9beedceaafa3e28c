package io.halcyon.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Holds the matching messages until the test delivers or drops them, in any order. Closing it
/// delivers the rest. Thread-safe.
public final class Gate implements AutoCloseable {
  private final Predicate<ShardCall> filter;
  private final Consumer<Gate> onClose;
  private final List<Message> held = new ArrayList<>();
  private int taken;
  private boolean closed;

  Gate(Predicate<ShardCall> filter, Consumer<Gate> onClose) {
    this.filter = filter;
    this.onClose = onClose;
  }

  synchronized boolean tryHold(Message message) {
    if (closed || !filter.test(message.call())) {
      return false;
    }
    held.add(message);
    notifyAll();
    return true;
  }

  /// Waits for the next message, and returns it still held.
  public synchronized Message next() {
    Monitors.await(this, "a message at the gate", () -> taken < held.size());
    return held.get(taken++);
  }

  /// Returns the messages that have arrived and that no earlier call has returned. Does not wait.
  public synchronized List<Message> arrived() {
    List<Message> fresh = List.copyOf(held.subList(taken, held.size()));
    taken = held.size();
    return fresh;
  }

  @Override
  public void close() {
    List<Message> rest;
    synchronized (this) {
      closed = true;
      rest = List.copyOf(held);
    }
    onClose.accept(this);
    rest.forEach(Message::deliverUnlessEnded);
  }
}
