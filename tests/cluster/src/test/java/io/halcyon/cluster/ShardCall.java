package io.halcyon.cluster;

import io.halcyon.core.wire.OpKind;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.txn.participant.Request;
import io.halcyon.txnwire.TenantTag;
import io.halcyon.txnwire.TxnCodec;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Predicate;

/// One attempt of a router to send an operation to a shard.
///
/// @param router counts from 0
/// @param node counts from 1
public record ShardCall(int router, int node, OpRequest operation) {
  public int shard() {
    return operation.shard();
  }

  /// Returns the request of a transaction; empty for probes, pushed-down scans and bulk loads.
  public Optional<Request> request() {
    OpRequest call = payload();
    return call.kind() == OpKind.TXN_CALL && call.bodyLength() > 0
        ? Optional.of(TxnCodec.decodeRequest(call.buffer(), call.bodyOffset(), call.bodyLength()))
        : Optional.empty();
  }

  /// Returns whether it is charged to an SQL session, and is not the router's own work.
  public boolean isOfSession() {
    OpRequest call = payload();
    return switch (call.kind()) {
      case TXN_CALL, READ_CALL, WRITE_CALL ->
          TenantTag.read(call.buffer(), call.bodyOffset(), call.bodyLength()).tenant().database()
              > 0;
      case GET, PUT, DELETE, BOUND_WRITE, FOLLOWER_READ -> false;
    };
  }

  /// Returns whether its keys or values contain an ASCII text.
  public boolean mentions(String text) {
    OpRequest call = payload();
    return new String(
            call.buffer(), call.bodyOffset(), call.bodyLength(), StandardCharsets.ISO_8859_1)
        .contains(text);
  }

  /// Matches the SQL sessions' requests of a type.
  public static Predicate<ShardCall> of(Class<? extends Request> type) {
    return call -> call.isOfSession() && call.request().filter(type::isInstance).isPresent();
  }

  private OpRequest payload() {
    return operation.kind() == OpKind.FOLLOWER_READ ? operation.txnCall() : operation.unbound();
  }

  @Override
  public String toString() {
    String what =
        request().map(each -> each.getClass().getSimpleName()).orElse(operation.kind().name());
    return "%s from router %d to shard %d at node %d".formatted(what, router, shard(), node);
  }
}
