package io.halcyon.router.destination;

import io.halcyon.backup.store.BucketAccess;
import java.net.URI;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// One configured destination. Immutable.
public sealed interface Destination {
  /// Returns the kind that `halcyon_destinations` shows.
  String kind();

  /// Returns the file with the key that encrypts backups; null if they are not encrypted.
  default @Nullable Path keyFile() {
    return null;
  }

  /// A directory that all routers share.
  record Directory(Path root, @Override @Nullable Path keyFile) implements Destination {
    @Override
    public String kind() {
      return "directory";
    }
  }

  /// @param place `s3://BUCKET/PATH`, without a final slash
  record Bucket(String place, BucketAccess access, @Override @Nullable Path keyFile)
      implements Destination {
    @Override
    public String kind() {
      return "bucket";
    }
  }

  /// @param brokers as in `bootstrap.servers`
  /// @param topicPrefix begins the name of every topic
  /// @param properties a file for Kafka's clients
  record Kafka(String brokers, String topicPrefix, @Nullable Path properties)
      implements Destination {
    private static final Pattern FORM =
        Pattern.compile("kafka://([^/@]+:[0-9]+)(?:/([A-Za-z0-9._-]{0,100}))?");

    @Override
    public String kind() {
      return "kafka";
    }
  }

  /// @throws IllegalArgumentException with a message that omits the values, in which an operator
  ///   may have put a secret
  static Destination parse(
      String name,
      String location,
      @Nullable String credentialFile,
      @Nullable String keyFile,
      @Nullable String endpoint,
      @Nullable String region) {
    require(
        name.matches("[a-z_][a-z0-9_]{0,62}"),
        name,
        "a name has at most 63 lower-case letters, digits and underscores");
    Path credentials = file(name, credentialFile);
    Path key = file(name, keyFile);
    if (location.matches("s3://[^/@:?]+(/[^?]*)?")) {
      require(
          endpoint == null || endpoint.matches("https?://[\\w.:\\[\\]-]+(/[\\w./-]*)?"),
          name,
          "an endpoint is http://HOST:PORT or https://HOST:PORT");
      URI url = endpoint == null ? null : URI.create(endpoint);
      return new Bucket(
          location.replaceFirst("/+$", ""), new BucketAccess(url, region, credentials), key);
    }
    require(endpoint == null && region == null, name, "only a bucket has an endpoint or a region");
    Matcher kafka = Kafka.FORM.matcher(location);
    if (kafka.matches()) {
      require(key == null, name, "a key encrypts only backups, which Kafka cannot hold");
      String prefix = kafka.group(2);
      return new Kafka(kafka.group(1).replace('+', ','), prefix == null ? "" : prefix, credentials);
    }
    require(
        location.startsWith("/"),
        name,
        "a location is an absolute directory, s3://BUCKET/PATH or kafka://HOST:PORT, without"
            + " credentials");
    require(credentials == null, name, "a directory has no credentials");
    return new Directory(Path.of(location).normalize(), key);
  }

  private static @Nullable Path file(String name, @Nullable String path) {
    require(path == null || path.startsWith("/"), name, "give the absolute path of each file");
    return path == null ? null : Path.of(path);
  }

  private static void require(boolean condition, String name, String rule) {
    if (!condition) {
      throw new IllegalArgumentException("router.destinations, %s: %s".formatted(name, rule));
    }
  }
}
