package io.halcyon.router.txn.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.id.RequestId;
import io.halcyon.proto.v1.KeyValue;
import io.halcyon.proto.v1.TxnAmbiguous;
import io.halcyon.proto.v1.TxnCommitted;
import io.halcyon.proto.v1.TxnDone;
import io.halcyon.proto.v1.TxnFailed;
import io.halcyon.proto.v1.TxnLockKeys;
import io.halcyon.proto.v1.TxnMustRestart;
import io.halcyon.proto.v1.TxnResponse;
import io.halcyon.proto.v1.TxnRows;
import io.halcyon.router.txn.Conflicts;
import io.halcyon.router.txn.TxnFailures;
import io.halcyon.rpc.Failures;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.TxnResult;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Converts a coordinator's results into client responses, with user keys. Stateless.
public final class TxnResponses {
  private TxnResponses() {}

  static TxnResponse.Builder done() {
    return TxnResponse.newBuilder().setDone(TxnDone.getDefaultInstance());
  }

  static TxnResponse.Builder rows(TxnResult result, Coordinator coordinator) {
    TxnResult.Rows rows = expect(result, TxnResult.Rows.class);
    TxnRows.Builder message = TxnRows.newBuilder().setReadTimestamp(rows.readAt());
    rows.rows().forEach(row -> message.addRows(row(row, coordinator)));
    return TxnResponse.newBuilder().setRows(message);
  }

  /// @param limit the number of rows that the client requested; the scan fetched one more
  static TxnResponse.Builder scanned(TxnResult result, int limit, Coordinator coordinator) {
    TxnResult.Rows rows = expect(result, TxnResult.Rows.class);
    boolean more = rows.rows().size() > limit;
    List<Row> wanted = more ? rows.rows().subList(0, limit) : rows.rows();
    TxnRows.Builder message =
        TxnRows.newBuilder().setReadTimestamp(rows.readAt()).setMore(more || rows.truncated());
    wanted.forEach(row -> message.addRows(row(row, coordinator)));
    return TxnResponse.newBuilder().setRows(message);
  }

  static TxnResponse.Builder locked(
      TxnResult result, TxnLockKeys request, Coordinator coordinator) {
    TxnResult.Locked locked = expect(result, TxnResult.Locked.class);
    Map<Key, Row> found = new HashMap<>();
    locked.rows().forEach(row -> found.put(row.key(), row));
    TxnRows.Builder message = TxnRows.newBuilder().setReadTimestamp(locked.readAt());
    for (ByteString user : request.getKeysList()) {
      Row row = found.get(TxnCommands.key(user));
      if (row == null) {
        message.addSkipped(user);
      } else {
        message.addRows(row(row, coordinator));
      }
    }
    return TxnResponse.newBuilder().setRows(message);
  }

  private static TxnRows.Row row(Row row, Coordinator coordinator) {
    ByteString key = user(row.key());
    TxnRows.Row.Builder message = TxnRows.Row.newBuilder().setKey(key);
    Value value = row.version().value();
    if (value != null) {
      boolean own = coordinator.written(row.key()) != null;
      message.setFound(
          KeyValue.newBuilder()
              .setKey(key)
              .setValue(UnsafeByteOperations.unsafeWrap(value.bytes()))
              .setTimestamp(own ? 0 : row.version().timestamp())
              .setExpiresAtMillis(value.expiresAtMillis()));
    }
    return message.build();
  }

  /// @param unseen whether the commit wrote nothing and stored no outcome
  static TxnResponse.Builder committed(TxnResult result, boolean unseen, Coordinator coordinator) {
    TxnResult.Committed committed = expect(result, TxnResult.Committed.class);
    return TxnResponse.newBuilder()
        .setCommitted(
            TxnCommitted.newBuilder()
                .setTimestamp(unseen ? 0 : committed.at())
                .setAnswer(
                    UnsafeByteOperations.unsafeWrap(
                        TxnFingerprints.strip(committed.answer()).bytes()))
                .setByOtherAttempt(coordinator.superseded()));
  }

  /// @param answer the response stored with the commit, if any
  public static TxnCommitted committed(long at, @Nullable Value answer) {
    TxnCommitted.Builder committed = TxnCommitted.newBuilder().setTimestamp(at);
    if (answer != null) {
      committed.setAnswer(UnsafeByteOperations.unsafeWrap(TxnFingerprints.strip(answer).bytes()));
    }
    return committed.build();
  }

  static TxnResponse.Builder mustRestart(TxnResult.MustRestart restart) {
    Failure failure = TxnFailures.of(restart, false);
    return TxnResponse.newBuilder()
        .setMustRestart(
            TxnMustRestart.newBuilder()
                .setConflict(Failures.detail(failure).getConflict())
                .setMessage(failure.message()));
  }

  static TxnResponse.Builder failed(Failure failure, boolean stillOpen) {
    return TxnResponse.newBuilder()
        .setFailed(
            TxnFailed.newBuilder()
                .setFailure(Failures.detail(failure))
                .setMessage(failure.message())
                .setGoesOn(stillOpen));
  }

  static TxnResponse.Builder ambiguous(TxnResult.Ambiguous ambiguous) {
    TxnRef txn = ambiguous.txn();
    return TxnResponse.newBuilder()
        .setAmbiguous(
            TxnAmbiguous.newBuilder()
                .setRequestId(request(txn.id().request()))
                .setAnchor(user(txn.anchor()))
                .setMessage(TxnFailures.ambiguousCommitMessage(txn)));
  }

  public static io.halcyon.proto.v1.RequestId request(RequestId id) {
    return io.halcyon.proto.v1.RequestId.newBuilder()
        .setSession(id.session())
        .setSequence(id.sequence())
        .setCreatedMillis(id.createdMillis())
        .build();
  }

  public static ByteString user(Key key) {
    return UnsafeByteOperations.unsafeWrap(Conflicts.user(key));
  }

  private static <A extends TxnResult> A expect(TxnResult result, Class<A> type) {
    if (!type.isInstance(result)) {
      throw new InvariantViolation("a statement was answered with " + result);
    }
    return type.cast(result);
  }
}
