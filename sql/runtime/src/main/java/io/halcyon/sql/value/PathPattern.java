package io.halcyon.sql.value;

import io.halcyon.core.runtime.Lists;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/// A value of type `lquery`: a pattern for the labels of an `ltree`.
public record PathPattern(List<Level> levels) implements ParsedQuery {
  public PathPattern {
    levels = List.copyOf(levels);
  }

  /// An item that matches between `min` and `max` consecutive labels.
  ///
  /// @param alternatives empty for `*`, which accepts every label
  /// @param counted whether the bounds were written
  public record Level(
      List<LabelPattern> alternatives, boolean negated, int min, int max, boolean counted) {
    public Level {
      alternatives = List.copyOf(alternatives);
    }

    boolean accepts(String label) {
      return alternatives.isEmpty()
          || Lists.any(alternatives, each -> each.matches(label)) != negated;
    }

    @Override
    public String toString() {
      boolean open = max == LabelPath.LABELS_MAX;
      String count =
          min == max
              ? "{" + min + "}"
              : "{" + (min == 0 ? "" : String.valueOf(min)) + "," + (open ? "}" : max + "}");
      if (alternatives.isEmpty()) {
        return min == 0 && open ? "*" : "*" + count;
      }
      return alternatives.stream()
          .map(LabelPattern::toString)
          .collect(Collectors.joining("|", negated ? "!" : "", counted ? count : ""));
    }
  }

  @Override
  public int nodes() {
    return levels.stream().mapToInt(level -> 1 + level.alternatives.size()).sum();
  }

  /// Returns the number of times that a match reads a path.
  public long cost() {
    long cost = levels.size();
    for (Level level : levels) {
      for (LabelPattern alternative : level.alternatives) {
        cost += alternative.cost();
      }
    }
    return cost;
  }

  /// Matches without backtracking, by tracking all positions at which the next level may start.
  public boolean matches(String path) {
    List<String> labels = LabelPath.labels(path);
    // Element i + 1 counts the start positions up to i.
    int[] starts = new int[labels.size() + 2];
    Arrays.fill(starts, 1, starts.length, 1);
    for (Level level : levels) {
      int[] ends = new int[starts.length];
      // The level accepts all labels from this position to `end`.
      int accepted = 0;
      for (int end = 0; end <= labels.size(); end++) {
        int first = Math.max(accepted, end - level.max);
        boolean open = starts[end] > starts[first];
        if (end > 0 && !(open && level.accepts(labels.get(end - 1)))) {
          accepted = end;
          first = end;
        }
        int last = end - level.min;
        boolean reached = first <= last && starts[last + 1] > starts[first];
        ends[end + 1] = ends[end] + (reached ? 1 : 0);
      }
      if (ends[ends.length - 1] == 0) {
        return false;
      }
      starts = ends;
    }
    return starts[labels.size() + 1] > starts[labels.size()];
  }

  /// Returns the longest path that is an ancestor of all matches.
  public String prefix() {
    return levels.stream()
        .takeWhile(level ->
            level.alternatives.size() == 1
                && level.alternatives.getFirst().isExact()
                && !level.negated
                && level.min == 1
                && level.max == 1)
        .map(level -> level.alternatives.getFirst().text())
        .collect(Collectors.joining("."));
  }

  @Override
  public String toString() {
    return levels.stream().map(Level::toString).collect(Collectors.joining("."));
  }
}
