package io.halcyon.bench.load;

import java.util.random.RandomGenerator;

/// One client that runs transactions. They may run on different threads, one after the other.
final class TransactionClient implements LoadClient, TransactionTarget.Completion {
  private final int number;
  private final TransactionTarget target;
  private final OperationKind kind;
  private final Measurements measurements;
  private final RandomGenerator random;
  private final CompletionListener listener;
  private long startNanos;

  TransactionClient(
      int number,
      TransactionTarget target,
      OperationKind kind,
      Measurements measurements,
      RandomGenerator random,
      CompletionListener listener) {
    this.number = number;
    this.target = target;
    this.kind = kind;
    this.measurements = measurements;
    this.random = random;
    this.listener = listener;
  }

  @Override
  public void begin(long intendedNanos) {
    startNanos = intendedNanos;
    target.start(number, random, this);
  }

  @Override
  public void lost(String cause) {
    measurements.lost(cause);
  }

  @Override
  public void committed() {
    measurements.succeeded(kind, System.nanoTime() - startNanos);
    listener.onCompleted(this, false);
  }

  @Override
  public void failed(Throwable failure) {
    measurements.failed(failure);
    listener.onCompleted(this, true);
  }
}
