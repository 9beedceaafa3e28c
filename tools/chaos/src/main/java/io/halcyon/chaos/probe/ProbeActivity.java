package io.halcyon.chaos.probe;

import io.halcyon.checker.report.Activity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The probe's writes or reads over a whole run, for the report.
///
/// @param calls in the order of their ends
public record ProbeActivity(List<Sample> calls) {
  /// Shorter waits also occur on a busy machine without faults.
  private static final long STALL_NANOS_MIN = Duration.ofSeconds(1).toNanos();

  private static final long SECOND_NANOS = 1_000_000_000;

  public static ProbeActivity of(List<Sample> samples, boolean write) {
    return new ProbeActivity(samples.stream().filter(each -> each.write() == write).toList());
  }

  /// Returns the times in which some lane had been waiting for a success, if it waited for a second
  /// or more. They are in order and do not overlap.
  public List<Activity.Stall> stalls() {
    List<Activity.Stall> waits = new ArrayList<>();
    Map<Integer, Long> waitingSince = new HashMap<>();
    for (Sample call : calls) {
      long since = waitingSince.computeIfAbsent(call.lane(), _ -> call.fromNanos());
      if (call.toNanos() - since >= STALL_NANOS_MIN) {
        waits.add(new Activity.Stall(since, call.toNanos()));
      }
      if (call.ok()) {
        waitingSince.remove(call.lane());
      }
    }
    waits.sort(Comparator.comparingLong(Activity.Stall::fromNanos));
    List<Activity.Stall> merged = new ArrayList<>();
    for (Activity.Stall wait : waits) {
      if (merged.isEmpty() || wait.fromNanos() > merged.getLast().toNanos()) {
        merged.add(wait);
      } else {
        Activity.Stall open = merged.removeLast();
        merged.add(new Activity.Stall(open.fromNanos(), Math.max(open.toNanos(), wait.toNanos())));
      }
    }
    return merged;
  }

  public Activity.Lane lane(String name) {
    int seconds = calls.stream().mapToInt(call -> second(call) + 1).max().orElse(0);
    long[] ok = new long[seconds];
    long[] failed = new long[seconds];
    for (Sample call : calls) {
      (call.ok() ? ok : failed)[second(call)]++;
    }
    List<Activity.Count> counts = new ArrayList<>();
    for (int i = 0; i < seconds; i++) {
      counts.add(new Activity.Count(ok[i], failed[i], 0));
    }
    return new Activity.Lane(name, counts, stalls());
  }

  private static int second(Sample call) {
    return (int) (call.toNanos() / SECOND_NANOS);
  }
}
