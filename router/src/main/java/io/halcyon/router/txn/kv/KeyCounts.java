package io.halcyon.router.txn.kv;

import io.halcyon.proto.v1.CountResponse;
import io.halcyon.proto.v1.DeleteRangeResponse;
import io.halcyon.proto.v1.DeleteRequest;
import io.halcyon.proto.v1.OneShotRequest;
import io.halcyon.proto.v1.OneShotStep;
import io.halcyon.proto.v1.PutRequest;
import io.halcyon.proto.v1.TxnRequest;
import io.halcyon.proto.v1.TxnResponseOrBuilder;
import io.halcyon.sql.monitor.TenantUsage;
import java.util.List;

/// Charges the keys of a successful request to its tenant: those that it names, in all branches, or
/// those that it found in a range. Stateless.
public final class KeyCounts {
  private KeyCounts() {}

  /// Charges a request and its response; those of leases and locks have no keys.
  public static void charge(TenantUsage usage, Object request, Object response) {
    switch (request) {
      case PutRequest _, DeleteRequest _ -> usage.wrote(1);
      case OneShotRequest program -> charge(usage, program.getStepsList());
      case TxnRequest each when each.hasPut() || each.hasDelete() -> usage.wrote(1);
      default -> chargeFound(usage, response);
    }
  }

  private static void chargeFound(TenantUsage usage, Object response) {
    switch (response) {
      case CountResponse counted -> usage.read(counted.getCount());
      case DeleteRangeResponse deleted -> usage.wrote(deleted.getDeleted());
      case TxnResponseOrBuilder answer -> usage.read(answer.getRows().getRowsCount());
      default -> {}
    }
  }

  private static void charge(TenantUsage usage, List<OneShotStep> steps) {
    for (OneShotStep step : steps) {
      switch (step.getKindCase()) {
        case GET -> usage.read(1);
        case WRITE -> usage.wrote(1);
        case BRANCH -> {
          usage.read(step.getBranch().getConditionsCount());
          charge(usage, step.getBranch().getThenList());
          charge(usage, step.getBranch().getOtherwiseList());
        }
        case REQUIRE -> usage.read(step.getRequire().getConditionsCount());
        case KIND_NOT_SET -> {
          // A program with such a step does not succeed.
        }
      }
    }
  }
}
