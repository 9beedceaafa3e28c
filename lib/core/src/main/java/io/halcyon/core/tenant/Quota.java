package io.halcyon.core.tenant;

/// A limit that a superuser has set on the bytes of a database or role.
///
/// @param description its name, value and holder, such as `temp_file_limit (1GB) of role "ann"`
public record Quota(long bytesMax, String description) {
  /// Stands for a limit that is not set.
  public static final Quota NONE = new Quota(Long.MAX_VALUE, "no limit");
}
