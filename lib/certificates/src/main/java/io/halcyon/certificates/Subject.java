package io.halcyon.certificates;

/// Whom a certificate names, by its common name. Nodes and routers are told by theirs (`rpc.tls`);
/// any other common name is a user's.
///
/// @param commonName `node`, `router`, or a user's name
/// @param server whether its owner may accept connections; all may open them
public record Subject(String commonName, boolean server) {
  public static final Subject NODE = new Subject("node", true);
  public static final Subject ROUTER = new Subject("router", true);

  private static final int NAME_CHARS_MAX = 63;

  public Subject {
    if (commonName.isBlank() || commonName.length() > NAME_CHARS_MAX) {
      throw new IllegalArgumentException(
          "a name must have 1 to " + NAME_CHARS_MAX + " characters: " + commonName);
    }
  }

  /// Returns the subject of a user's certificate.
  ///
  /// @throws IllegalArgumentException if the name stands for a server
  public static Subject user(String name) {
    if (name.equals(NODE.commonName) || name.equals(ROUTER.commonName)) {
      throw new IllegalArgumentException("a user cannot be called " + name);
    }
    return new Subject(name, false);
  }

  /// Returns the name of its files, without their ending.
  String fileName() {
    return server ? commonName : "client." + commonName;
  }
}
