package io.halcyon.cli.audit;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;

/// Checks the records of one run of a router, which may come in any order or twice. Not
/// thread-safe.
final class RouterTrail {
  private static final int SHOWN_MAX = 10;
  private static final int PAGE_RECORDS = 64;

  // The first and last numbers of each unbroken range.
  private final TreeMap<Long, Long> ranges = new TreeMap<>();

  // The ids of which only the attempt, or only the outcome, was seen so far.
  private final Set<String> attempts = new HashSet<>();
  private final Set<String> outcomes = new HashSet<>();
  private boolean stopped;

  // The fingerprint of each number's first record, in pages: a trail has millions of records.
  private final Map<Long, long[]> fingerprints = new HashMap<>();

  // The fingerprints of the other records with a number.
  private final SortedMap<Long, Set<Long>> conflicts = new TreeMap<>();

  /// Returns false if the record was added before.
  boolean add(AuditLine line) {
    long number = line.number();
    long fingerprint = line.fingerprint();
    long[] page = fingerprints.computeIfAbsent(number / PAGE_RECORDS, _ -> new long[PAGE_RECORDS]);
    int slot = (int) (number % PAGE_RECORDS);
    Map.Entry<Long, Long> before = ranges.floorEntry(number);
    if (before != null && number <= before.getValue()) {
      return page[slot] != fingerprint
          && conflicts.computeIfAbsent(number, _ -> new HashSet<>()).add(fingerprint);
    }
    page[slot] = fingerprint;
    Long end = ranges.remove(number + 1);
    ranges.put(
        before != null && before.getValue() == number - 1 ? before.getKey() : Long.valueOf(number),
        end == null ? Long.valueOf(number) : end);
    switch (line.get("message")) {
      case "attempt", "erasure started" -> pair(line.get("id"), attempts, outcomes);
      case "outcome", "erasure completed", "erasure failed" ->
          pair(line.get("id"), outcomes, attempts);
      case "audit stopped" -> stopped = true;
      default -> {}
    }
    return true;
  }

  private static void pair(String id, Set<String> own, Set<String> others) {
    if (!others.remove(id)) {
      own.add(id);
    }
  }

  /// Returns whether each number up to the last has exactly one record.
  boolean isIntact() {
    return !hasGaps() && conflicts.isEmpty();
  }

  private boolean hasGaps() {
    return ranges.size() > 1 || ranges.firstKey() > 1;
  }

  String summary() {
    StringJoiner text = new StringJoiner("; ");
    text.add("records %d to %d".formatted(ranges.firstKey(), ranges.lastEntry().getValue()));
    text.add(hasGaps() ? "missing " + gaps() : "no gap");
    if (!conflicts.isEmpty()) {
      List<String> numbers =
          conflicts.keySet().stream().limit(SHOWN_MAX).map(String::valueOf).toList();
      text.add(
          "different records numbered "
              + String.join(", ", numbers)
              + (conflicts.size() > SHOWN_MAX ? " and more" : ""));
    }
    if (!attempts.isEmpty()) {
      text.add("attempts without an outcome: " + attempts.size());
    }
    return text.add(stopped ? "stopped" : "running or killed").toString();
  }

  private String gaps() {
    List<String> gaps = new ArrayList<>();
    long next = 1;
    for (Map.Entry<Long, Long> range : ranges.entrySet()) {
      long last = range.getKey() - 1;
      if (last >= next) {
        if (gaps.size() == SHOWN_MAX) {
          return String.join(", ", gaps) + " and more";
        }
        gaps.add(next == last ? Long.toString(last) : next + " to " + last);
      }
      next = range.getValue() + 1;
    }
    return String.join(", ", gaps);
  }
}
