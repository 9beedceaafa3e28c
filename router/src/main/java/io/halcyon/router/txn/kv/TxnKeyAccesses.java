package io.halcyon.router.txn.kv;

import com.google.protobuf.ByteString;
import io.halcyon.proto.v1.OneShotStep;
import io.halcyon.proto.v1.TxnCondition;
import io.halcyon.proto.v1.TxnLockKeys;
import io.halcyon.proto.v1.TxnRequest;
import io.halcyon.proto.v1.TxnScan;
import io.halcyon.router.kv.KeyAccessCollector;
import io.halcyon.router.kv.UserKeys;
import io.halcyon.rpc.program.Conditions;
import io.halcyon.sql.auth.privilege.KeyAccess;
import io.halcyon.txn.record.Span;
import java.util.List;
import java.util.Objects;

/// Lists the key accesses of transaction requests, for authorization. Each method throws {@link
/// io.halcyon.core.failure.HalcyonException} with `Invalid` for a malformed request. Stateless.
final class TxnKeyAccesses {
  private TxnKeyAccesses() {}

  /// Returns the accesses of a session's request.
  static List<KeyAccess> of(TxnRequest request) {
    KeyAccessCollector accesses = new KeyAccessCollector();
    switch (request.getKindCase()) {
      // The anchor counts as a written key, because the outcome stored there may be returned to the
      // client.
      case BEGIN -> {
        ByteString anchor = request.getBegin().getAnchor();
        if (!anchor.isEmpty()) {
          accesses.addWrite(UserKeys.stored(anchor));
        }
      }
      case GET ->
          request.getGet().getKeysList().forEach(key -> accesses.addRead(UserKeys.stored(key)));
      case SCAN -> scanned(request.getScan(), accesses);
      case LOCK -> locked(request.getLock(), accesses);
      case PUT ->
          accesses.addPut(
              UserKeys.stored(request.getPut().getKey()), request.getPut().getValue().size());
      case DELETE -> accesses.addWrite(UserKeys.stored(request.getDelete().getKey()));
      case FENCE -> accesses.addRead(UserKeys.stored(request.getFence().getName()));
      case ATTACH -> accesses.addWrite(UserKeys.stored(request.getAttach().getKey()));
      case SAVEPOINT, ROLLBACK_TO, RELEASE, COMMIT, ROLLBACK, RESTART, KIND_NOT_SET -> {
        // No keys.
      }
    }
    return accesses.list();
  }

  private static void scanned(TxnScan scan, KeyAccessCollector accesses) {
    Span range = TxnCommands.range(scan);
    if (range != null) {
      accesses.addRead(range.start().bytes(), Objects.requireNonNull(range.end()).bytes());
    }
  }

  /// A lock blocks writers and returns the values, so it counts as a write and a read.
  private static void locked(TxnLockKeys lock, KeyAccessCollector accesses) {
    for (ByteString key : lock.getKeysList()) {
      ByteString stored = UserKeys.stored(key);
      accesses.addRead(stored);
      accesses.addWrite(stored);
    }
  }

  /// Returns the accesses of all branches of a program.
  static List<KeyAccess> of(List<OneShotStep> steps) {
    KeyAccessCollector accesses = new KeyAccessCollector();
    add(steps, accesses);
    return accesses.list();
  }

  private static void add(List<OneShotStep> steps, KeyAccessCollector accesses) {
    for (OneShotStep step : steps) {
      switch (step.getKindCase()) {
        case GET -> accesses.addRead(UserKeys.stored(step.getGet()));
        case WRITE -> accesses.addWrite(UserKeys.stored(step.getWrite()));
        case BRANCH -> {
          conditions(step.getBranch().getConditionsList(), accesses);
          add(step.getBranch().getThenList(), accesses);
          add(step.getBranch().getOtherwiseList(), accesses);
        }
        case REQUIRE -> conditions(step.getRequire().getConditionsList(), accesses);
        case KIND_NOT_SET -> {
          // Rejected for every caller.
        }
      }
    }
  }

  private static void conditions(List<TxnCondition> conditions, KeyAccessCollector accesses) {
    for (TxnCondition condition : conditions) {
      accesses.addRead(UserKeys.stored(Conditions.key(condition)));
    }
  }
}
