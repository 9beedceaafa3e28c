package io.halcyon.rpc;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.wire.OpKind;
import io.halcyon.rpc.memory.MessageMemoryPool;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/// One operation that a stream has received, and its response. Any thread may respond, and the
/// first response wins. The accounting fields are owned by the stream's event loop.
final class ServerOperation implements Responder, CallGuard {
  private static final VarHandle ANSWERED;
  private static final byte[] NONE = {};

  static {
    try {
      ANSWERED =
          MethodHandles.lookup().findVarHandle(ServerOperation.class, "answered", boolean.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  final long id;
  final OpKind kind;
  final int requestBytes;

  /// Whether the operation counts as in flight.
  boolean admitted;

  /// Null unless this is a get whose response may wait for others.
  @Nullable ResponseBatch batch;

  /// The bytes that the operation uses of its stream's memory reservation; guarded by that
  /// reservation.
  long reserved;

  private final ServerPipeline stream;

  private volatile boolean answered;

  // Written before the operation is queued as answered and read afterwards, so the queue publishes
  // them.
  private byte[] body = NONE;
  private boolean failed;

  ServerOperation(ServerPipeline stream, long id, OpKind kind, int requestBytes) {
    this.stream = stream;
    this.id = id;
    this.kind = kind;
    this.requestBytes = requestBytes;
  }

  @Override
  public void ok(byte[] body) {
    if (ANSWERED.compareAndSet(this, false, true)) {
      this.body = body;
      stream.answered(this);
    }
  }

  @Override
  public boolean reserve(long bytes) {
    if (bytes <= MessageMemoryPool.SMALL_BYTES || stream.reserve(this, bytes)) {
      return true;
    }
    fail(Failure.Overloaded.noRoom(bytes));
    return false;
  }

  @Override
  public boolean isAbandoned() {
    return stream.isClosed();
  }

  boolean isAnswered() {
    return answered;
  }

  @Override
  public void fail(Failure failure) {
    if (ANSWERED.compareAndSet(this, false, true)) {
      replace(failure);
      stream.answered(this);
    }
  }

  @Override
  public void onBug(Throwable bug) {
    fail(Bugs.report("a " + kind + " operation", bug));
  }

  /// Replaces a response that cannot be sent with a failure.
  void replace(Failure failure) {
    body = Failures.detail(failure).toByteArray();
    failed = true;
  }

  byte[] body() {
    return body;
  }

  boolean failed() {
    return failed;
  }
}
