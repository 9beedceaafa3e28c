package io.halcyon.sql.jsonpath;

/// A value of type `jsonpath`. Immutable.
public final class JsonPath {
  private final PathNode.Items root;
  private final boolean strict;
  private final boolean needsObjectIds;

  private JsonPath(PathNode.Items root, boolean strict, boolean needsObjectIds) {
    this.needsObjectIds = needsObjectIds;
    this.root = root;
    this.strict = strict;
  }

  /// Parses a path.
  ///
  /// @throws io.halcyon.sql.error.SqlError 42601 if it is malformed
  public static JsonPath parse(String text) {
    PathParser parser = new PathParser(text);
    boolean strict = parser.mode();
    PathNode.Items root = parser.whole();
    return new JsonPath(root, strict, parser.sawKeyValue());
  }

  PathNode.Items root() {
    return root;
  }

  boolean needsObjectIds() {
    return needsObjectIds;
  }

  boolean isStrict() {
    return strict;
  }

  /// Returns the path as PostgreSQL writes it.
  @Override
  public String toString() {
    return (strict ? "strict " : "") + PathPrinter.print(root);
  }
}
