package io.halcyon.router.destination;

import io.halcyon.core.config.Describe;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The destinations of jobs, prefix `router.destinations`. Each map is keyed by the destination's
/// name. Secrets are only in the files that it names.
public record DestinationsConfig(
    @Describe(
            "Locations by name: an absolute directory that all routers share, `s3://BUCKET/PATH`, or "
                + "`kafka://HOST:PORT[+HOST:PORT][/TOPIC-PREFIX]`. All routers need the same.")
        Map<String, String> locations,
    @Describe(
            "By name, a file in the format of `~/.aws/credentials` for a bucket, or of client "
                + "properties for Kafka. Without one, a bucket uses the AWS SDK's standard sources.")
        Map<String, String> credentialFiles,
    @Describe("By name, the file with the key that encrypts backups: 64 hexadecimal digits.")
        Map<String, String> keyFiles,
    @Describe("By name, the URL of an object store other than Amazon S3.")
        Map<String, String> endpoints,
    @Describe("By name, the region of a bucket.") Map<String, String> regions) {

  public static final DestinationsConfig DEFAULT = of(Map.of());

  public DestinationsConfig {
    locations = Map.copyOf(locations);
    credentialFiles = Map.copyOf(credentialFiles);
    keyFiles = Map.copyOf(keyFiles);
    endpoints = Map.copyOf(endpoints);
    regions = Map.copyOf(regions);
    for (Map<String, String> each : List.of(credentialFiles, keyFiles, endpoints, regions)) {
      for (String name : each.keySet()) {
        if (!locations.containsKey(name)) {
          throw new IllegalArgumentException(
              "router.destinations has a setting for %s, which is not in its locations"
                  .formatted(name));
        }
      }
    }
    var _ = parse(locations, credentialFiles, keyFiles, endpoints, regions);
  }

  /// Returns destinations that have only locations.
  public static DestinationsConfig of(Map<String, String> locations) {
    return new DestinationsConfig(locations, Map.of(), Map.of(), Map.of(), Map.of());
  }

  /// Returns the destinations, sorted by name.
  Map<String, Destination> parsed() {
    return parse(locations, credentialFiles, keyFiles, endpoints, regions);
  }

  private static Map<String, Destination> parse(
      Map<String, String> locations,
      Map<String, String> credentialFiles,
      Map<String, String> keyFiles,
      Map<String, String> endpoints,
      Map<String, String> regions) {
    Map<String, Destination> all = new TreeMap<>();
    locations.forEach((name, location) ->
        all.put(
            name,
            Destination.parse(
                name,
                location,
                credentialFiles.get(name),
                keyFiles.get(name),
                endpoints.get(name),
                regions.get(name))));
    return all;
  }
}
