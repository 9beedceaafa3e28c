package io.halcyon.sql.value;

import io.halcyon.sql.error.ValueLimit;
import java.util.ArrayList;
import java.util.List;

/// Operations on values of type `ltree`, which are strings of labels joined by dots.
///
/// The dot sorts before every character of a label. Code point order is therefore the order of
/// paths, and a path is directly followed by its descendants. **Keys rely on this.** Stateless.
public final class LabelPath {
  public static final int LABELS_MAX = 65_535;
  public static final int LABEL_LENGTH_MAX = 255;

  private static final String AFTER_ALL = Character.toString(Character.MAX_CODE_POINT);

  private LabelPath() {}

  public static boolean isLabelCharacter(int codePoint) {
    return codePoint == '_' || Character.isAlphabetic(codePoint) || Character.isDigit(codePoint);
  }

  public static List<String> labels(String path) {
    return path.isEmpty() ? List.of() : List.of(path.split("\\.", -1));
  }

  public static int depth(String path) {
    int depth = path.isEmpty() ? 0 : 1;
    for (int at = path.indexOf('.'); at >= 0; at = path.indexOf('.', at + 1)) {
      depth++;
    }
    return depth;
  }

  /// A path is its own ancestor.
  public static boolean isAncestor(String ancestor, String path) {
    return path.startsWith(ancestor)
        && (ancestor.isEmpty()
            || path.length() == ancestor.length()
            || path.charAt(ancestor.length()) == '.');
  }

  /// Returns all ancestors, from the empty path to the path itself.
  public static List<String> ancestors(String path) {
    List<String> ancestors = new ArrayList<>(List.of(""));
    long bytes = 0;
    for (int end = 1; end <= path.length(); end++) {
      if (end == path.length() || path.charAt(end) == '.') {
        bytes += end;
        ValueLimit.require(bytes);
        ancestors.add(path.substring(0, end));
      }
    }
    return ancestors;
  }

  /// Returns the exclusive upper bound of a path's descendants. It is not a valid path.
  public static String subtreeEnd(String path) {
    return path.isEmpty() ? AFTER_ALL : path + '/';
  }

  /// Returns the paths that have no other of them as an ancestor, in ascending order.
  public static List<String> roots(List<String> paths) {
    List<String> roots = new ArrayList<>();
    for (String path : paths.stream().sorted(Order::strings).toList()) {
      if (roots.isEmpty() || !isAncestor(roots.getLast(), path)) {
        roots.add(path);
      }
    }
    return roots;
  }
}
