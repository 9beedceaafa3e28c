package io.halcyon.sql.context;

import io.halcyon.core.runtime.Randomness;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.random.RandomGenerator;

/// The session state that affects the results of statements. Immutable except for `current` and
/// `random`, which only the session's thread may use.
///
/// @param user the role with whose privileges the statement began
/// @param searchPath the path with which the statement began, and is bound
/// @param random the generator of `random()`
/// @param services the session operations that functions call
public record SessionContext(
    CurrentSettings current,
    StartTimes times,
    String user,
    String database,
    List<String> searchPath,
    RandomGenerator random,
    SessionServices services) {
  /// The second part of the setting `DateStyle`.
  public enum DateOrder {
    YMD,
    DMY,
    MDY
  }

  /// The context for text conversions outside any session.
  public static final SessionContext FOR_TEXTS = forTexts();

  /// Returns a context like {@link #FOR_TEXTS} with a random generator of its own.
  public static SessionContext forTexts() {
    return new SessionContext(
        ZoneOffset.UTC,
        0,
        0,
        DateOrder.MDY,
        1,
        "halcyon",
        "halcyon",
        List.of("public"),
        Randomness.unseeded());
  }

  public SessionContext {
    searchPath = List.copyOf(searchPath);
  }

  /// A session whose settings cannot change.
  public SessionContext(
      ZoneId zone,
      StartTimes times,
      DateOrder dateOrder,
      int extraFloatDigits,
      String user,
      String database,
      List<String> searchPath,
      RandomGenerator random,
      SessionServices services) {
    this(
        new CurrentSettings.Fixed(zone, dateOrder, extraFloatDigits, user, searchPath),
        times,
        user,
        database,
        searchPath,
        random,
        services);
  }

  /// A session without services.
  public SessionContext(
      ZoneId zone,
      long transactionMicros,
      long statementMicros,
      DateOrder dateOrder,
      int extraFloatDigits,
      String user,
      String database,
      List<String> searchPath,
      RandomGenerator random) {
    this(
        zone,
        new StartTimes.Fixed(transactionMicros, statementMicros),
        dateOrder,
        extraFloatDigits,
        user,
        database,
        searchPath,
        random,
        SessionServices.NONE);
  }

  public ZoneId zone() {
    return current.zone();
  }

  public DateOrder dateOrder() {
    return current.dateOrder();
  }

  public int extraFloatDigits() {
    return current.extraFloatDigits();
  }

  public long transactionMicros() {
    return times.transactionMicros();
  }

  public long statementMicros() {
    return times.statementMicros();
  }

  /// Returns a copy with other services.
  public SessionContext with(SessionServices others) {
    return new SessionContext(current, times, user, database, searchPath, random, others);
  }

  /// Returns the context with the search path that the statement's calls have left.
  public SessionContext alongCurrentPath() {
    List<String> path = current.searchPath();
    return path.equals(searchPath)
        ? this
        : new SessionContext(current, times, user, database, path, random, services);
  }
}
