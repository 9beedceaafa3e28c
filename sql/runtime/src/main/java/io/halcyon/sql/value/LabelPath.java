package io.halcyon.sql.value;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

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

  /// Returns all ancestors, from the empty path to the path itself. Their total length is quadratic
  /// in that of the path, so the stream is lazy.
  public static Stream<String> ancestors(String path) {
    return IntStream.rangeClosed(0, path.length())
        .filter(end -> end == 0 || end == path.length() || path.charAt(end) == '.')
        .mapToObj(end -> path.substring(0, end));
  }

  /// Returns the longest ancestor of at most `charsMax` characters.
  public static String head(String path, int charsMax) {
    return path.length() <= charsMax
        ? path
        : path.substring(0, Math.max(0, path.lastIndexOf('.', charsMax)));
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
