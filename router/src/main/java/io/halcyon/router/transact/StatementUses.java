package io.halcyon.router.transact;

import com.google.protobuf.ByteString;
import io.halcyon.proto.v1.OneShotStep;
import io.halcyon.proto.v1.TxnCondition;
import io.halcyon.proto.v1.TxnLockKeys;
import io.halcyon.proto.v1.TxnRequest;
import io.halcyon.proto.v1.TxnScan;
import io.halcyon.router.kv.KeyUses;
import io.halcyon.router.kv.UserKeys;
import io.halcyon.sql.privilege.KeyUse;
import io.halcyon.txn.record.Span;
import java.util.List;
import java.util.Objects;

/// Lists the key accesses of transaction requests, for authorization. Each method throws {@link
/// io.halcyon.core.failure.HalcyonException} with `Invalid` for a malformed request. Stateless.
final class StatementUses {
  private StatementUses() {}

  /// Returns the accesses of a session's request.
  static List<KeyUse> of(TxnRequest request) {
    KeyUses uses = new KeyUses();
    switch (request.getKindCase()) {
      // The anchor counts as a written key, because the outcome stored there may be returned to the
      // client.
      case BEGIN -> {
        ByteString anchor = request.getBegin().getAnchor();
        if (!anchor.isEmpty()) {
          uses.written(UserKeys.stored(anchor));
        }
      }
      case GET -> request.getGet().getKeysList().forEach(key -> uses.read(UserKeys.stored(key)));
      case SCAN -> scanned(request.getScan(), uses);
      case LOCK -> locked(request.getLock(), uses);
      case PUT -> uses.written(UserKeys.stored(request.getPut().getKey()));
      case DELETE -> uses.written(UserKeys.stored(request.getDelete().getKey()));
      case FENCE -> uses.read(UserKeys.stored(request.getFence().getName()));
      case ATTACH -> uses.written(UserKeys.stored(request.getAttach().getKey()));
      case SAVEPOINT, ROLLBACK_TO, RELEASE, COMMIT, ROLLBACK, RESTART, KIND_NOT_SET -> {
        // No keys.
      }
    }
    return uses.list();
  }

  private static void scanned(TxnScan scan, KeyUses uses) {
    Span range = Statements.range(scan);
    if (range != null) {
      uses.read(range.start().bytes(), Objects.requireNonNull(range.end()).bytes());
    }
  }

  /// A lock blocks writers and returns the values, so it counts as a write and a read.
  private static void locked(TxnLockKeys lock, KeyUses uses) {
    for (ByteString key : lock.getKeysList()) {
      ByteString stored = UserKeys.stored(key);
      uses.read(stored);
      uses.written(stored);
    }
  }

  /// Returns the accesses of all branches of a program.
  static List<KeyUse> of(List<OneShotStep> steps) {
    KeyUses uses = new KeyUses();
    add(steps, uses);
    return uses.list();
  }

  private static void add(List<OneShotStep> steps, KeyUses uses) {
    for (OneShotStep step : steps) {
      switch (step.getKindCase()) {
        case GET -> uses.read(UserKeys.stored(step.getGet()));
        case WRITE -> uses.written(UserKeys.stored(step.getWrite()));
        case BRANCH -> {
          conditions(step.getBranch().getConditionsList(), uses);
          add(step.getBranch().getThenList(), uses);
          add(step.getBranch().getOtherwiseList(), uses);
        }
        case REQUIRE -> conditions(step.getRequire().getConditionsList(), uses);
        case KIND_NOT_SET -> {
          // Rejected for every caller.
        }
      }
    }
  }

  private static void conditions(List<TxnCondition> conditions, KeyUses uses) {
    for (TxnCondition condition : conditions) {
      uses.read(UserKeys.stored(Conditions.key(condition)));
    }
  }
}
