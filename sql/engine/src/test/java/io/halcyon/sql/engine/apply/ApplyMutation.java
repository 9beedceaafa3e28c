package io.halcyon.sql.engine.apply;

/// Mutations that each disable one rule of a subscription's job, at its interfaces to the storage
/// and to the source. {@link FaultyRun} must detect each.
enum ApplyMutation {
  /// A commit does not validate the job's owner.
  OWNER_NOT_VALIDATED,
  /// A commit does not validate the subscription's definition.
  DEFINITION_NOT_VALIDATED,
  /// A commit does not validate the old position.
  POSITION_NOT_VALIDATED,
  /// The commit of a copy does not validate that the table has not been copied.
  TABLE_NOT_VALIDATED,
  /// The position is stored by a commit of its own, after the rows.
  POSITION_AFTER_ROWS,
  /// The position is stored by a commit of its own, before the rows.
  POSITION_BEFORE_ROWS,
  /// A transaction is confirmed to the source as soon as it has arrived.
  CONFIRM_ON_ARRIVAL,
  /// A transaction that the source sends again is taken for a new one.
  RESENT_TAKEN_FOR_NEW
}
