package io.halcyon.sql.ast;

import io.halcyon.sql.error.Position;

/// One statement. The families are sealed interfaces of their own.
public sealed interface Statement
    permits Query,
        DataStatement,
        TableStatement,
        ObjectStatement,
        RoleStatement,
        RoutineStatement,
        SessionStatement,
        TransactionStatement,
        SubscriptionStatement,
        MaintenanceStatement,
        UnsupportedStatement {
  /// Returns where the statement begins.
  Position at();
}
