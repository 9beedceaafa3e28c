package io.halcyon.chaos.progress;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The verdict on the commits during and after one partition. A *pause* runs from the start of a
/// call until it, or a later one of its session, commits.
///
/// @param fault the partition, in words
/// @param during the longest pause that began during it, of each session that had to go on
/// @param after the longest pause of each session from the heal on
public record PauseCheck(
    String fault,
    Map<String, Duration> during,
    Map<String, Duration> after,
    List<String> problems) {
  /// The name of the session whose client knows all routers. The others have their router's name.
  static final String CLIENT = "the Java client";

  /// Twice what a failover may take, and less than TCP's backoff after a long cut.
  private static final Duration PAUSE_MAX = Duration.ofSeconds(8);

  /// On a slow machine, a pause may last as long as so many ordinary commits.
  private static final int COMMITS_PER_PAUSE_MAX = 20;

  /// A router that pauses for longer is not healthy. It is a quarter of the client's timeout.
  private static final Duration HEALTHY_PAUSE_MAX = Duration.ofMillis(2_500);

  /// A partition, and the observation after it. Times are those of the run's clock.
  ///
  /// @param serving the names of the routers that must commit during it
  record Window(String fault, Set<String> serving, long healedNanos, long untilNanos) {
    boolean mustServe(String session) {
      return session.equals(CLIENT) ? !serving.isEmpty() : serving.contains(session);
    }
  }

  private record Span(long fromNanos, long toNanos) {
    Span from(long nanos) {
      return new Span(Math.clamp(nanos, fromNanos, toNanos), toNanos);
    }

    Duration length() {
      return Duration.ofNanos(toNanos - fromNanos);
    }

    /// Returns the time for which the machine ran.
    Duration without(List<Disturbance> machinePauses) {
      return length()
          .minusNanos(
              machinePauses.stream()
                  .mapToLong(each ->
                      Math.min(toNanos, each.toNanos()) - Math.max(fromNanos, each.fromNanos()))
                  .filter(overlap -> overlap > 0)
                  .sum());
    }
  }

  public PauseCheck {
    during = Map.copyOf(during);
    after = Map.copyOf(after);
    problems = List.copyOf(problems);
  }

  /// @param attempts of each session in order, from the start of the partition on
  static PauseCheck of(Window window, List<Attempt> attempts, List<Disturbance> machinePauses) {
    Map<String, List<Span>> pauses = new TreeMap<>();
    attempts.stream()
        .collect(Collectors.groupingBy(Attempt::session))
        .forEach((session, own) -> pauses.put(session, pauses(own, window.untilNanos())));
    Map<String, Duration> during = new TreeMap<>();
    Map<String, Duration> after = new TreeMap<>();
    long healed = window.healedNanos();
    pauses.forEach((session, own) -> {
      if (window.mustServe(session)) {
        during.put(
            session,
            longest(
                own.stream().filter(each -> each.fromNanos() < healed).toList(), machinePauses));
      }
      after.put(
          session, longest(own.stream().map(each -> each.from(healed)).toList(), machinePauses));
    });
    Duration limit = limit(attempts);
    List<String> problems = new ArrayList<>();
    problems.addAll(tooLong(during, limit, "during: " + window.fault()));
    problems.addAll(tooLong(after, limit, "after the heal of: " + window.fault()));
    List<Attempt> failed =
        attempts.stream()
            .filter(call -> call.session().equals(CLIENT) && !call.committed())
            .filter(call -> call.outcome() != Attempt.Outcome.SHED)
            .filter(call -> hadHealthyRouter(call, pauses))
            .toList();
    if (!failed.isEmpty()) {
      problems.add(
          "%s failed calls with a request id beside a healthy router (%d) during or after: %s (%s)"
              .formatted(CLIENT, failed.size(), window.fault(), failed.getFirst().error()));
    }
    return new PauseCheck(window.fault(), during, after, problems);
  }

  private static List<Span> pauses(List<Attempt> session, long untilNanos) {
    List<Span> pauses = new ArrayList<>();
    Attempt first = null;
    for (Attempt call : session) {
      first = first == null ? call : first;
      if (call.committed()) {
        pauses.add(new Span(first.fromNanos(), call.toNanos()));
        first = null;
      }
    }
    if (first != null) {
      pauses.add(new Span(first.fromNanos(), untilNanos));
    }
    return pauses;
  }

  private static Duration longest(List<Span> pauses, List<Disturbance> machinePauses) {
    return pauses.stream()
        .map(each -> each.without(machinePauses))
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  /// Returns how long a pause may be. A stall delays few calls, so it does not move their median.
  private static Duration limit(List<Attempt> attempts) {
    long[] commits =
        attempts.stream()
            .filter(Attempt::committed)
            .mapToLong(call -> call.toNanos() - call.fromNanos())
            .sorted()
            .toArray();
    long median = commits.length == 0 ? 0 : commits[(commits.length - 1) / 2];
    return Duration.ofNanos(Math.max(PAUSE_MAX.toNanos(), COMMITS_PER_PAUSE_MAX * median));
  }

  private static List<String> tooLong(Map<String, Duration> pauses, Duration limit, String when) {
    return pauses.entrySet().stream()
        .filter(each -> each.getValue().compareTo(limit) > 0)
        .map(each ->
            "%s committed nothing for %s (at most %s) %s"
                .formatted(each.getKey(), seconds(each.getValue()), seconds(limit), when))
        .toList();
  }

  private static boolean hadHealthyRouter(Attempt call, Map<String, List<Span>> pauses) {
    return pauses.entrySet().stream()
        .filter(each -> !each.getKey().equals(CLIENT))
        .anyMatch(router ->
            router.getValue().stream()
                .filter(each ->
                    each.toNanos() >= call.fromNanos() && each.fromNanos() <= call.toNanos())
                .allMatch(each -> each.length().compareTo(HEALTHY_PAUSE_MAX) <= 0));
  }

  /// Returns the longest of all pauses.
  Duration longest() {
    return Stream.concat(during.values().stream(), after.values().stream())
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  public String describe() {
    return "%s: during it %s; after it %s".formatted(fault, describe(during), describe(after));
  }

  private static String describe(Map<String, Duration> pauses) {
    return pauses.isEmpty()
        ? "no router had a majority"
        : pauses.entrySet().stream()
            .map(each -> each.getKey() + " " + seconds(each.getValue()))
            .sorted()
            .collect(Collectors.joining(", "));
  }

  private static String seconds(Duration time) {
    return String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1e3);
  }
}
