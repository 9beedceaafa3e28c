package io.halcyon.core.tenant;

/// A limit that a superuser has set on the bytes of a database or role.
///
/// @param name the limit's name, as it is set
/// @param owner whose it is, such as `database "shop"`
public record Quota(String name, String owner, long bytesMax) {
  /// Stands for a limit that is not set.
  public static final Quota NONE = new Quota("", "", Long.MAX_VALUE);

  /// Returns the limit for a message, such as `temp_file_limit of role "app" (1024kB)`.
  public String describe() {
    return name + " of " + owner + " (" + bytesMax / 1024 + "kB)";
  }
}
