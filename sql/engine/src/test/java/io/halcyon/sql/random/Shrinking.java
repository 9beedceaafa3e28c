package io.halcyon.sql.random;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Makes a query smaller while something stays true of it: expressions in parentheses give way to
/// one of their parts or to a constant, and clauses go.
final class Shrinking {
  private static final int TRIES = 600;
  private static final Pattern CLAUSE =
      Pattern.compile(
          " (WHERE|HAVING|ORDER BY|LIMIT|OFFSET|UNION|INTERSECT|EXCEPT|AND|OR|(LEFT |FULL |RIGHT"
              + " |CROSS )?JOIN) ");

  private Shrinking() {}

  static String smallest(String sql, Predicate<String> holds) {
    String best = sql;
    int tries = 0;
    boolean smaller = true;
    while (smaller) {
      smaller = false;
      for (String candidate : candidates(best)) {
        if (tries++ > TRIES) {
          return best;
        }
        if (holds.test(candidate)) {
          best = candidate;
          smaller = true;
          break;
        }
      }
    }
    return best;
  }

  private static List<String> candidates(String sql) {
    List<int[]> groups = groups(sql);
    List<String> all = new ArrayList<>();
    for (int[] group : groups) {
      for (int[] part : groups) {
        if (part[0] > group[0] && part[1] < group[1]) {
          all.add(replaced(sql, group, sql.substring(part[0], part[1])));
        }
      }
      for (String constant : List.of("NULL", "1", "'a'", "true")) {
        all.add(replaced(sql, group, constant));
      }
    }
    Matcher clause = CLAUSE.matcher(sql);
    while (clause.find()) {
      all.add(sql.substring(0, clause.start()));
      int end = enclosing(groups, clause.start(), sql.length());
      all.add(sql.substring(0, clause.start()) + sql.substring(end));
      Matcher next = CLAUSE.matcher(sql);
      if (next.find(clause.end() - 1) && next.start() < end) {
        all.add(sql.substring(0, clause.start()) + sql.substring(next.start()));
      }
    }
    all.removeIf(candidate -> candidate.length() >= sql.length());
    all.sort(Comparator.comparingInt(String::length));
    return all;
  }

  private static String replaced(String sql, int[] range, String by) {
    return sql.substring(0, range[0]) + by + sql.substring(range[1]);
  }

  private static int enclosing(List<int[]> groups, int at, int length) {
    int end = length;
    for (int[] group : groups) {
      if (group[0] < at && at < group[1]) {
        end = Math.min(end, group[1] - 1);
      }
    }
    return end;
  }

  /// Returns where parentheses open and, behind them, close.
  private static List<int[]> groups(String sql) {
    List<int[]> groups = new ArrayList<>();
    List<Integer> open = new ArrayList<>();
    boolean quoted = false;
    for (int i = 0; i < sql.length(); i++) {
      char c = sql.charAt(i);
      quoted ^= c == '\'';
      if (!quoted && c == '(') {
        open.add(i);
      } else if (!quoted && c == ')' && !open.isEmpty()) {
        groups.add(new int[] {open.removeLast(), i + 1});
      }
    }
    return groups;
  }
}
