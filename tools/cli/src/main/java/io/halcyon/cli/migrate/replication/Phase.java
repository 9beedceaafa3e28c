package io.halcyon.cli.migrate.replication;

import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.Side;
import java.util.Locale;

/// How far a migration has come. The source stores it. A command records a phase after the steps
/// that lead to it, and every step can be repeated, so a command resumes from the stored phase.
///
/// | Phase | Takes writes | Stream | Next |
/// |---|---|---|---|
/// | `PREPARING`, `SUBSCRIBING` | source | none yet | the one below |
/// | `COPYING`, `INDEXING` | source | to the target | the one below |
/// | `FOLLOWING` | source | to the target | `CUTOVER_DRAINING` |
/// | `CUTOVER_DRAINING` | source, or neither | to the target | `CUTOVER_DRAINED`, `FOLLOWING` |
/// | `CUTOVER_DRAINED` | neither, or target | being replaced | `CUT_OVER`, `ROLLBACK_DRAINED` |
/// | `CUT_OVER` | target | to the source | `ROLLBACK_DRAINING`, `FINISHING` |
/// | `ROLLBACK_DRAINING` | target, or neither | to the source | `ROLLBACK_DRAINED`, `CUT_OVER` |
/// | `ROLLBACK_DRAINED` | neither, or source | being replaced | `FOLLOWING`, `CUTOVER_DRAINED` |
/// | `FINISHING`, `FINISHED` | target | being removed, none | `FINISHED` |
/// | `ABANDONING` | source, or neither | being removed | none: the state is dropped |
///
/// Every phase can also lead to `ABANDONING`, because Halcyon can be lost at any time.
public enum Phase {
  PREPARING("start"),
  SUBSCRIBING("start"),
  COPYING("start"),
  INDEXING("start"),
  FOLLOWING(""),
  CUTOVER_DRAINING("cutover"),
  CUTOVER_DRAINED("cutover"),
  CUT_OVER(""),
  ROLLBACK_DRAINING("rollback"),
  ROLLBACK_DRAINED("rollback"),
  FINISHING("finish"),
  FINISHED(""),
  ABANDONING("abandon");

  private final String command;

  Phase(String command) {
    this.command = command;
  }

  /// Returns the command that leaves this phase; empty if the migration can rest in it.
  public String command() {
    return command;
  }

  public String key() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// Returns whether one side takes writes and the other follows it.
  public boolean isSteady() {
    return this == FOLLOWING || this == CUT_OVER;
  }

  /// Returns the side that publishes in this phase, or is about to.
  public Side publisher() {
    return switch (this) {
      case CUTOVER_DRAINED, CUT_OVER, ROLLBACK_DRAINING, FINISHING, FINISHED -> Side.TARGET;
      case PREPARING, SUBSCRIBING, COPYING, INDEXING -> Side.SOURCE;
      case FOLLOWING, CUTOVER_DRAINING, ROLLBACK_DRAINED, ABANDONING -> Side.SOURCE;
    };
  }

  /// Returns whether a command may record `next` in this phase. One that resumes may record the
  /// same phase again.
  boolean leadsTo(Phase next) {
    return next == this
        || next == ABANDONING
        || switch (this) {
          case PREPARING -> next == SUBSCRIBING;
          case SUBSCRIBING -> next == COPYING;
          case COPYING -> next == INDEXING;
          case INDEXING -> next == FOLLOWING;
          case FOLLOWING -> next == CUTOVER_DRAINING;
          case CUTOVER_DRAINING -> next == CUTOVER_DRAINED || next == FOLLOWING;
          case CUTOVER_DRAINED -> next == CUT_OVER || next == ROLLBACK_DRAINED;
          case CUT_OVER -> next == ROLLBACK_DRAINING || next == FINISHING;
          case ROLLBACK_DRAINING -> next == ROLLBACK_DRAINED || next == CUT_OVER;
          case ROLLBACK_DRAINED -> next == FOLLOWING || next == CUTOVER_DRAINED;
          case FINISHING -> next == FINISHED;
          case FINISHED, ABANDONING -> false;
        };
  }

  /// Returns whether the side may take writes in this phase. Only the publisher ever does.
  boolean admitsWrites(Side side) {
    return side == publisher();
  }

  /// Returns whether a cutover or rollback has begun, and is not complete.
  public boolean isSwitching() {
    return command.equals("cutover") || command.equals("rollback");
  }

  static Phase draining(Side to) {
    return to == Side.TARGET ? CUTOVER_DRAINING : ROLLBACK_DRAINING;
  }

  static Phase drained(Side to) {
    return to == Side.TARGET ? CUTOVER_DRAINED : ROLLBACK_DRAINED;
  }

  static Phase steady(Side writer) {
    return writer == Side.TARGET ? CUT_OVER : FOLLOWING;
  }

  /// Returns the error for a command that cannot run in this phase.
  public MigrationException refusal(String what) {
    return new MigrationException(
        "cannot %s in the phase %s%s"
            .formatted(
                what, key(), command.isEmpty() ? "" : "; first run halcyon migrate " + command));
  }
}
