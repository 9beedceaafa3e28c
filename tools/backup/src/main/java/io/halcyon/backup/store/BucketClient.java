package io.halcyon.backup.store;

import java.time.Duration;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.S3Configuration;

/// Makes clients of S3-compatible stores. Where the store is, and who we are, the library finds out
/// as all programs that use it do: by environment variables, system properties, files below
/// `~/.aws`, a web identity, or the machine's own role.
final class BucketClient {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration SILENCE_MAX = Duration.ofSeconds(60);

  private BucketClient() {}

  static S3Client open() {
    return isAmazon()
        ? builder().build()
        // Others have no host name for each bucket.
        : builder().region(region()).forcePathStyle(true).build();
  }

  /// Returns whether no other store is named, wherever that may be.
  private static boolean isAmazon() {
    try (S3Client client = builder().region(Region.US_EAST_1).build()) {
      return client.serviceClientConfiguration().endpointOverride().isEmpty();
    }
  }

  private static S3ClientBuilder builder() {
    return S3Client.builder()
        .httpClientBuilder(
            UrlConnectionHttpClient.builder()
                .connectionTimeout(CONNECT_TIMEOUT)
                .socketTimeout(SILENCE_MAX))
        // BucketRequests retries.
        .overrideConfiguration(c -> c.retryStrategy(AwsRetryStrategy.doNotRetry()))
        // What is uploaded lies in memory, and is signed as a whole.
        .serviceConfiguration(S3Configuration.builder().chunkedEncodingEnabled(false).build())
        // Others than Amazon do not know all of its checksums; uploads carry Content-MD5.
        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
  }

  /// Returns the region of a store that is not Amazon's. It is a part of every signature, and most
  /// take any. The machine is not asked for its own, as that takes long where it has none.
  private static Region region() {
    try {
      return new AwsRegionProviderChain(
              new SystemSettingsRegionProvider(), new AwsProfileRegionProvider())
          .getRegion();
    } catch (SdkClientException e) {
      return Region.US_EAST_1; // none is set
    }
  }
}
