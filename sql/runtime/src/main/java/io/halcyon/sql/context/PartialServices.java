package io.halcyon.sql.context;

import io.halcyon.sql.catalog.CatalogView;
import org.jspecify.annotations.Nullable;

/// The services of code that has less than a full session. A service that it lacks knows nothing
/// and refuses to act. Those that check a statement have no default: each implementation states
/// them.
public interface PartialServices extends SessionServices {
  @Override
  default SessionSettings settings() {
    return SessionSettings.NONE;
  }

  @Override
  default StatementAudit audit() {
    return StatementAudit.NONE;
  }

  @Override
  default NoticeSink notices() {
    return NoticeSink.NONE;
  }

  @Override
  default SessionClock clock() {
    return SessionClock.NONE;
  }

  @Override
  default TransactionAccess transaction() {
    return TransactionAccess.NONE;
  }

  @Override
  default SequenceAccess sequences() {
    return SequenceAccess.NONE;
  }

  @Override
  default AdvisoryLocking advisoryLocks() {
    return AdvisoryLocking.NONE;
  }

  @Override
  default NotificationChannels notifications() {
    return NotificationChannels.NONE;
  }

  @Override
  default NameLookup nameLookup() {
    return NameLookup.NONE;
  }

  @Override
  default DisplayNames displayNames() {
    return DisplayNames.NONE;
  }

  @Override
  default ObjectDefinitions definitions() {
    return ObjectDefinitions.NONE;
  }

  @Override
  default StorageInspection inspection() {
    return StorageInspection.NONE;
  }

  @Override
  default ClusterActivity activity() {
    return ClusterActivity.NONE;
  }

  @Override
  default SessionResources resources() {
    return SessionResources.NONE;
  }

  @Override
  default RoutineScope routineScope() {
    return RoutineScope.NONE;
  }

  @Override
  default FunctionCalls functions() {
    return FunctionCalls.NONE;
  }

  @Override
  default RecordedInputs inputs() {
    return RecordedInputs.NONE;
  }

  @Override
  default @Nullable CatalogView lastCatalogView() {
    return null;
  }
}
