package io.halcyon.certificates;

/// The subject of a certificate, identified by its common name. Nodes and routers have reserved
/// common names (`rpc.tls`). Any other common name is a user name.
///
/// @param commonName `node`, `router`, or a user name
/// @param server whether the subject may accept connections; every subject may open them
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
  /// @throws IllegalArgumentException if the name is reserved for a server
  public static Subject user(String name) {
    if (name.equals(NODE.commonName) || name.equals(ROUTER.commonName)) {
      throw new IllegalArgumentException("a user cannot be called " + name);
    }
    return new Subject(name, false);
  }

  /// Returns the base name of the subject's files, without an extension.
  String fileName() {
    return server ? commonName : "client." + commonName;
  }
}
