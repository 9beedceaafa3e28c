package io.halcyon.sql.context;

import io.halcyon.sql.catalog.CatalogView;
import org.jspecify.annotations.Nullable;

/// The services that a session provides to the binder and to the functions called in it. Ask for a
/// service at each use, because the same instance serves one statement after another. Owned by the
/// session's thread.
///
/// No method here or in a service has a default. The first five services decide what a statement
/// may do, and every implementation states them; {@link PartialServices} may lack the others.
public interface SessionServices {
  /// The services of code that runs outside a session, such as the conversion of stored values.
  SessionServices NONE =
      new SessionlessServices(FixedIdentity.UNAUTHENTICATED, SessionSettings.NONE);

  SessionIdentity identity();

  UserPrivileges privileges();

  ObjectAccess objectAccess();

  RoleSwitch roleSwitch();

  SessionSettings settings();

  NoticeSink notices();

  SessionClock clock();

  TransactionAccess transaction();

  SequenceAccess sequences();

  AdvisoryLocking advisoryLocks();

  NotificationChannels notifications();

  NameLookup nameLookup();

  DisplayNames displayNames();

  ObjectDefinitions definitions();

  StorageInspection inspection();

  ClusterActivity activity();

  SessionResources resources();

  RoutineScope routineScope();

  FunctionCalls functions();

  StatementAudit audit();

  /// Returns the source of the values that a replay of the statement must receive again.
  RecordedInputs inputs();

  /// Returns the catalog as the last statement saw it; null if there is none.
  @Nullable CatalogView lastCatalogView();
}
