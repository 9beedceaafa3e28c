package io.halcyon.backup.store;

import io.halcyon.backup.BackupException;
import io.halcyon.core.file.StrictFiles;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkException;

/// Opens stores by location: a path, or `s3://bucket/prefix`. The S3 client is created when the
/// first bucket is opened. Thread-safe.
public final class Stores implements AutoCloseable {
  private static final String BUCKET = "s3://";

  private static final Duration TIMEOUT_DEFAULT = Duration.ofMinutes(1);

  private static final Duration ATTEMPT_TIMEOUT_MIN = Duration.ofMinutes(1);

  private final BucketAccess access;
  private final Duration timeout;
  private final Duration attemptTimeout;
  private final @Nullable Path marker;
  private @Nullable BucketRequests client;

  public Stores() {
    this(TIMEOUT_DEFAULT);
  }

  /// @param timeout how long a request to an object store is retried, from its first failure. One
  ///   attempt may take twice as long, and at least a minute
  public Stores(Duration timeout) {
    this(timeout, attemptTimeout(timeout));
  }

  public Stores(BucketAccess access) {
    this(access, TIMEOUT_DEFAULT, attemptTimeout(TIMEOUT_DEFAULT), null);
  }

  Stores(Duration timeout, Duration attemptTimeout) {
    this(BucketAccess.STANDARD, timeout, attemptTimeout, null);
  }

  private Stores(
      BucketAccess access, Duration timeout, Duration attemptTimeout, @Nullable Path marker) {
    this.marker = marker;
    this.access = access;
    this.attemptTimeout = attemptTimeout;
    this.timeout = timeout;
  }

  /// Returns stores on a mounted directory, which write nothing while a file of it is missing.
  public static Stores requiring(Path marker) {
    return new Stores(
        BucketAccess.STANDARD, TIMEOUT_DEFAULT, attemptTimeout(TIMEOUT_DEFAULT), marker);
  }

  private static Duration attemptTimeout(Duration timeout) {
    return Collections.max(List.of(ATTEMPT_TIMEOUT_MIN, timeout.multipliedBy(2)));
  }

  /// Keeps a writer from filling the disk beneath a lost mount.
  void requireMounted() throws IOException {
    if (marker != null && !StrictFiles.exists(marker)) {
      throw new NoSuchFileException(
          marker.toString(), null, "the directory is not mounted, or has been moved");
    }
  }

  static boolean isBucket(String place) {
    return place.startsWith(BUCKET);
  }

  /// @throws BackupException if the location is invalid
  public Store at(String place) {
    if (!isBucket(place)) {
      try {
        return new DirectoryStore(Path.of(place), this);
      } catch (InvalidPathException e) {
        throw new BackupException("not a path: " + place, e);
      }
    }
    String rest = place.substring(BUCKET.length());
    int slash = rest.indexOf('/');
    String bucket = slash < 0 ? rest : rest.substring(0, slash);
    if (bucket.isEmpty()) {
      throw new BackupException("no bucket is named: write s3://BUCKET/PATH");
    }
    return new BucketStore(
        client(), this, bucket, BucketStore.normal(slash < 0 ? "" : rest.substring(slash + 1)));
  }

  private synchronized BucketRequests client() {
    BucketRequests made = client;
    if (made == null) {
      try {
        made = new BucketRequests(BucketClient.open(access, attemptTimeout), timeout);
      } catch (SdkException e) {
        throw new BackupException("object stores cannot be reached: " + e.getMessage(), e);
      }
      client = made;
    }
    return made;
  }

  @Override
  public synchronized void close() {
    if (client != null) {
      client.close();
      client = null;
    }
  }
}
