package io.halcyon.router.rpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.halcyon.core.failure.Failure;
import io.halcyon.rpc.Failures;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.sql.context.Client.ClientGone;
import io.halcyon.sql.statement.CpuYield;
import java.io.EOFException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A server call's response stream with backpressure: the sender blocks while the transport is
/// full.
///
/// One thread sends; any thread may call {@link #wake} and {@link #abandon}.
final class BlockingResponseStream<A> {
  private final ServerCallStreamObserver<A> call;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private boolean gone; // guarded by the lock

  BlockingResponseStream(ServerCallStreamObserver<A> call) {
    this.call = call;
  }

  void wake() {
    lock.lock();
    try {
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  void abandon() {
    lock.lock();
    try {
      gone = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Sends a message after [#awaitReady].
  void send(A response, @Nullable MessageReservation reservation) {
    awaitReady(reservation);
    call.onNext(response);
  }

  /// Waits until the transport has room for a message.
  ///
  /// @param reservation the memory that the sender holds meanwhile, if any; the call is abandoned
  ///   if the client stalls while other requests need that memory
  /// @throws ClientGone if the call has been cancelled or abandoned
  void awaitReady(@Nullable MessageReservation reservation) {
    lock.lock();
    try {
      while (!gone && !call.isReady()) {
        if (reservation != null) {
          reservation.markStalled(this::abandon);
        }
        CpuYield.beforeWait();
        changed.await();
      }
      if (gone) {
        throw new ClientGone(new EOFException("the call was cancelled"));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ClientGone(e);
    } finally {
      lock.unlock();
    }
    if (reservation != null) {
      reservation.markProgress();
    }
  }

  void complete() {
    call.onCompleted();
  }

  void fail(Failure failure) {
    call.onError(Failures.exception(failure));
  }
}
