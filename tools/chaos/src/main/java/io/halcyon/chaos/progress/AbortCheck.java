package io.halcyon.chaos.progress;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/// The verdict on the uncontended transactions of a run. A failure is *explained* if its
/// transaction overlaps a disturbance that can cause it, or the grace period after one. So is the
/// failure of a transaction whose predecessor in its session timed out with an explanation: that
/// one may still be committing, and contend with it.
///
/// @param exposed how many transactions ran while nothing could explain every failure; the check
///   proves nothing if there are none
/// @param shed how many admission control refused; they count against recovery only
/// @param unexplained a description of each such failure, in the order of time
public record AbortCheck(
    long committed, long exposed, long explained, long shed, List<String> unexplained) {
  /// As long as the leaders may take to abort the transactions of a dead router.
  static final Duration GRACE = Duration.ofSeconds(10);

  public AbortCheck {
    unexplained = List.copyOf(unexplained);
  }

  static AbortCheck of(List<Attempt> attempts, List<Disturbance> disturbances) {
    long committed = 0;
    long exposed = 0;
    long explained = 0;
    long shed = 0;
    List<String> unexplained = new ArrayList<>();
    Set<String> maybeInFlight = new HashSet<>();
    for (Attempt attempt :
        attempts.stream().sorted(Comparator.comparingLong(Attempt::toNanos)).toList()) {
      List<Disturbance> near =
          disturbances.stream().filter(each -> each.overlaps(attempt, GRACE.toNanos())).toList();
      if (near.stream().noneMatch(each -> each.explains() == Explains.EVERYTHING)) {
        exposed++;
      }
      boolean contended = maybeInFlight.remove(attempt.session());
      if (attempt.committed()) {
        committed++;
      } else if (near.stream().anyMatch(each -> each.explains().covers(attempt))) {
        explained++;
        if (attempt.outcome() == Attempt.Outcome.UNAVAILABLE) {
          maybeInFlight.add(attempt.session());
        }
      } else if (contended) {
        explained++;
      } else if (attempt.outcome() == Attempt.Outcome.SHED) {
        shed++;
      } else {
        unexplained.add(describe(attempt, near));
      }
    }
    return new AbortCheck(committed, exposed, explained, shed, unexplained);
  }

  private static String describe(Attempt attempt, List<Disturbance> near) {
    return String.format(
        Locale.ROOT,
        "%.2f s to %.2f s, %s, %s: %s (%s)",
        attempt.fromNanos() / 1e9,
        attempt.toNanos() / 1e9,
        attempt.session(),
        attempt.what(),
        attempt.error(),
        near.isEmpty()
            ? "no fault"
            : near.stream()
                .map(Disturbance::name)
                .collect(Collectors.joining("; ", "during or after: ", "")));
  }

  public String summary() {
    return String.format(
        Locale.ROOT,
        "%,d uncontended transactions committed, %,d failed with an explanation, %,d without one,"
            + " %,d were shed; %,d ran while no fault could explain an abort",
        committed,
        explained,
        unexplained.size(),
        shed,
        exposed);
  }
}
