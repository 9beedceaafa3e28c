package io.halcyon.sql.ast;

import io.halcyon.sql.error.Position;
import java.util.List;

/// `CREATE SUBSCRIPTION` and the forms of `ALTER SUBSCRIPTION` that no other kind of object has.
public sealed interface SubscriptionStatement extends Statement {
  /// Returns the subscription's name.
  String name();

  /// `CREATE SUBSCRIPTION`.
  record Create(
      Position at, String name, String connection, List<String> publications, List<Option> options)
      implements SubscriptionStatement {}

  /// `ALTER SUBSCRIPTION … CONNECTION`.
  record SetConnection(Position at, String name, String connection)
      implements SubscriptionStatement {}

  /// `ALTER SUBSCRIPTION … ENABLE` and `DISABLE`.
  record SetEnabled(Position at, String name, boolean enabled) implements SubscriptionStatement {}

  /// `ALTER SUBSCRIPTION … SET (…)`.
  record SetOptions(Position at, String name, List<Option> options)
      implements SubscriptionStatement {}

  /// `ALTER SUBSCRIPTION … SKIP (…)`.
  record Skip(Position at, String name, List<Option> options) implements SubscriptionStatement {}

  /// `ALTER SUBSCRIPTION … REFRESH PUBLICATION`.
  record Refresh(Position at, String name, List<Option> options) implements SubscriptionStatement {}

  /// `ALTER SUBSCRIPTION … SET PUBLICATION`, `ADD PUBLICATION` and `DROP PUBLICATION`.
  record ChangePublications(
      Position at, String name, Action action, List<String> publications, List<Option> options)
      implements SubscriptionStatement {}

  /// How a list of publications changes.
  enum Action {
    SET,
    ADD,
    DROP
  }
}
