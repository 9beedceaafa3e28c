package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.numeric.Failures;
import io.halcyon.sql.text.scalar.LabelPathText;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.BooleanQuery;
import io.halcyon.sql.value.LabelPath;
import io.halcyon.sql.value.LabelPattern;
import io.halcyon.sql.value.Order;
import io.halcyon.sql.value.PathPattern;
import io.halcyon.sql.value.SqlArray;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The functions of `ltree` (PostgreSQL's manual, F.23.2). Its comparisons are those of `text`.
final class LtreeFunctions {
  private LtreeFunctions() {}

  static void define(KernelTable table) {
    table.two("ltree_cmp", (String a, String b) -> Integer.signum(Order.strings(a, b)));
    table.one("nlevel", (String path) -> LabelPath.depth(path));
    table.one("ltree2text", (String path) -> path);
    table.one("text2ltree", LabelPathText::readPath);
    table.two("ltree_addltree", LtreeFunctions::joined);
    table.two("ltree_addtext", (String a, String b) -> joined(a, LabelPathText.readPath(b)));
    table.two("ltree_textadd", (String a, String b) -> joined(LabelPathText.readPath(a), b));
    table.three("subltree", (String path, Integer from, Integer to) -> part(path, from, to));
    table.two(
        "subpath",
        (String path, Integer from) -> part(path, offset(path, from), LabelPath.LABELS_MAX));
    table.three("subpath_length", LtreeFunctions::subpath);
    table.two("ltree_index", (String path, String part) -> index(path, part, 0));
    table.three("ltree_index_from", LtreeFunctions::index);
    table.any("lca", (a, _) -> commonAncestor(Arrays.stream(a).map(String.class::cast).toList()));
    table.one("_lca", (SqlArray paths) -> commonAncestor(elements(paths, String.class)));
    table.two("ltree_head", LabelPath::head);
    table.two(
        "ltree_ancestors",
        (String path, Integer charsMax) -> ancestors(LabelPath.head(path, charsMax)));
    table.two("ltree_all_ancestors", LtreeFunctions::allAncestors);
    table.one("lquery_prefix", PathPattern::prefix);
    table.two("ltree_isparent", LabelPath::isAncestor);
    table.two("ltree_risparent", (String a, String b) -> LabelPath.isAncestor(b, a));
    ofArrays(table, "ltree_isparent", LabelPath::isAncestor, (String _) -> 1);
    ofArrays(table, "ltree_risparent", (a, b) -> LabelPath.isAncestor(b, a), (String _) -> 1);
    search(table, "ltq_regex", (path, pattern) -> pattern.matches(path), PathPattern::cost);
    search(
        table,
        "lt_q_regex",
        (path, all) -> Lists.any(elements(all, PathPattern.class), each -> each.matches(path)),
        (SqlArray all) ->
            elements(all, PathPattern.class).stream().mapToLong(PathPattern::cost).sum());
    search(
        table,
        "ltxtq_exec",
        LtreeFunctions::hasWords,
        (BooleanQuery query) ->
            query.<Long>fold(
                word -> ((LabelPattern) word).cost(), cost -> cost + 1, Long::sum, Long::sum));
  }

  /// Defines a predicate on a path, its commutator and its forms for arrays of paths.
  private static <Q> void search(
      KernelTable table, String name, BiPredicate<String, Q> test, ToLongFunction<Q> cost) {
    RowFunction.Two<String, Q> bounded =
        (path, query) -> {
          LabelPattern.requireFewSteps(cost.applyAsLong(query), path.length());
          return test.test(path, query);
        };
    table.two(name, bounded);
    table.two(name + "_commuted", (Q query, String path) -> bounded.apply(path, query));
    ofArrays(table, name, test, cost);
  }

  /// Defines whether an array has a path that satisfies a predicate, and which is the first.
  private static <Q> void ofArrays(
      KernelTable table, String name, BiPredicate<String, Q> test, ToLongFunction<Q> cost) {
    RowFunction.Two<SqlArray, Q> first =
        (array, query) -> {
          List<String> paths = elements(array, String.class);
          LabelPattern.requireFewSteps(
              cost.applyAsLong(query), paths.stream().mapToLong(path -> path.length() + 1L).sum());
          return paths.stream().filter(path -> test.test(path, query)).findFirst().orElse(null);
        };
    table.two("_" + name + "_first", first);
    table.two("_" + name, (SqlArray paths, Q query) -> first.apply(paths, query) != null);
    table.two(
        "_" + name + "_commuted", (Q query, SqlArray paths) -> first.apply(paths, query) != null);
  }

  private static boolean hasWords(String path, BooleanQuery query) {
    List<String> labels = LabelPath.labels(path);
    return query.holds(word -> Lists.any(labels, ((LabelPattern) word)::matches));
  }

  private static <T> List<T> elements(SqlArray array, Class<T> kind) {
    if (array.dimensions() > 1) {
      throw new SqlError(SqlState.ARRAY_SUBSCRIPT_ERROR, "array must be one-dimensional");
    }
    IntArrayFunctions.requireNoNulls(array);
    return Arrays.stream(array.elements()).map(kind::cast).toList();
  }

  private static String joined(String first, String second) {
    LabelPathText.requireCount("ltree levels", LabelPath.depth(first) + LabelPath.depth(second));
    return first.isEmpty() || second.isEmpty() ? first + second : first + "." + second;
  }

  /// PostgreSQL counts a negative offset from the end, and once more if it is still negative.
  private static int offset(String path, int offset) {
    int depth = LabelPath.depth(path);
    int counted = offset < 0 ? offset + depth : offset;
    return counted < 0 ? counted + depth : counted;
  }

  private static String subpath(String path, Integer offset, Integer length) {
    int from = offset(path, offset);
    return part(path, from, length < 0 ? LabelPath.depth(path) + length : from + length);
  }

  private static String part(String path, int from, int to) {
    List<String> labels = LabelPath.labels(path);
    if (from < 0 || from >= labels.size() || from > to) {
      throw Failures.invalidParameter("invalid positions");
    }
    return String.join(".", labels.subList(from, Math.min(to, labels.size())));
  }

  private static int index(String path, String part, Integer offset) {
    List<String> labels = LabelPath.labels(path);
    List<String> wanted = LabelPath.labels(part);
    LabelPattern.requireFewSteps(wanted.size(), labels.size());
    int from = Math.clamp(offset < 0 ? offset + labels.size() : offset, 0, labels.size());
    int found = Collections.indexOfSubList(labels.subList(from, labels.size()), wanted);
    return found < 0 || wanted.isEmpty() ? -1 : from + found;
  }

  /// Returns the longest path that is a proper ancestor of all paths; null if there is none.
  private static @Nullable String commonAncestor(List<String> paths) {
    if (paths.isEmpty() || paths.contains("")) {
      return null;
    }
    List<String> first = LabelPath.labels(paths.getFirst());
    int common = first.size();
    for (String path : paths) {
      List<String> labels = LabelPath.labels(path);
      int same = 0;
      while (same < Math.min(common, labels.size() - 1)
          && labels.get(same).equals(first.get(same))) {
        same++;
      }
      common = same;
    }
    return String.join(".", first.subList(0, common));
  }

  private static SqlArray ancestors(String path) {
    return SqlArray.of(Types.LTREE, LabelPath.ancestors(path).toArray());
  }

  private static SqlArray allAncestors(String path, Integer charsMax) {
    if (path.length() > charsMax) {
      throw new SqlError(
          SqlState.STRING_DATA_RIGHT_TRUNCATION, "path is too long to list its ancestors");
    }
    return ancestors(path);
  }
}
