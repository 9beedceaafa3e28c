package io.halcyon.backup.store;

import java.net.URI;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// How to reach an object store. For a null field, the AWS SDK's standard sources apply.
///
/// @param credentials a file in the format of `~/.aws/credentials`, with one profile
public record BucketAccess(
    @Nullable URI endpoint, @Nullable String region, @Nullable Path credentials) {
  public static final BucketAccess STANDARD = new BucketAccess(null, null, null);
}
