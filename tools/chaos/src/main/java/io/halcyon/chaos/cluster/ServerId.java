package io.halcyon.chaos.cluster;

/// One server process of a cluster, over all its restarts.
///
/// @param number counted from 1 within its kind
public record ServerId(Kind kind, int number) {
  /// The kind of server.
  public enum Kind {
    NODE,
    ROUTER
  }

  public ServerId {
    if (number < 1) {
      throw new IllegalArgumentException("servers count from 1: " + number);
    }
  }

  public static ServerId node(int number) {
    return new ServerId(Kind.NODE, number);
  }

  public static ServerId router(int number) {
    return new ServerId(Kind.ROUTER, number);
  }

  /// The inverse of {@link #toString}.
  ///
  /// @throws IllegalArgumentException if the text is no such name
  public static ServerId parse(String name) {
    if (!name.matches("[nr][0-9]{1,9}")) {
      throw new IllegalArgumentException("not the name of a server: " + name);
    }
    return new ServerId(
        name.startsWith("n") ? Kind.NODE : Kind.ROUTER, Integer.parseInt(name.substring(1)));
  }

  public boolean isNode() {
    return kind == Kind.NODE;
  }

  /// `n1` for the first node, `r2` for the second router.
  @Override
  public String toString() {
    return (isNode() ? "n" : "r") + number;
  }
}
