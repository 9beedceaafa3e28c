package io.halcyon.backup.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Properties;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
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

/// Creates clients for S3-compatible stores. Unless they are given, the AWS SDK resolves the endpoint and credentials from
/// its standard sources: environment variables, system properties, files under `~/.aws`, a web
/// identity, or the instance role.
final class BucketClient {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration SILENCE_MAX = Duration.ofSeconds(60);

  private BucketClient() {}

  /// @param attemptTimeout limits each HTTP request, including the time to send its body
  static S3Client open(BucketAccess access, Duration attemptTimeout) {
    S3ClientBuilder builder = builder(attemptTimeout);
    Path credentials = access.credentials();
    if (credentials != null) {
      builder.credentialsProvider(() -> readCredentials(credentials));
    }
    if (access.endpoint() != null) {
      builder.endpointOverride(access.endpoint());
    }
    if (access.endpoint() != null || !isAmazon()) {
      // Other stores do not have a host name per bucket.
      builder.region(region()).forcePathStyle(true);
    }
    if (access.region() != null) {
      builder.region(Region.of(access.region()));
    }
    return builder.build();
  }

  /// Reads the file for each request, so that the credentials can be replaced.
  private static AwsCredentials readCredentials(Path file) {
    Properties keys = new Properties();
    try (InputStream in = Files.newInputStream(file)) {
      keys.load(in);
    } catch (IOException | IllegalArgumentException e) {
      throw SdkClientException.create("the credentials in %s cannot be read".formatted(file), e);
    }
    String id = keys.getProperty("aws_access_key_id", "").strip();
    String secret = keys.getProperty("aws_secret_access_key", "").strip();
    String token = keys.getProperty("aws_session_token", "").strip();
    if (id.isEmpty() || secret.isEmpty()) {
      throw SdkClientException.create(file + " needs aws_access_key_id and aws_secret_access_key");
    }
    return token.isEmpty()
        ? AwsBasicCredentials.create(id, secret)
        : AwsSessionCredentials.create(id, secret, token);
  }

  /// Returns whether no custom endpoint is configured in any source.
  private static boolean isAmazon() {
    try (S3Client client = builder(SILENCE_MAX).region(Region.US_EAST_1).build()) {
      return client.serviceClientConfiguration().endpointOverride().isEmpty();
    }
  }

  private static S3ClientBuilder builder(Duration attemptTimeout) {
    return S3Client.builder()
        .httpClientBuilder(
            UrlConnectionHttpClient.builder()
                .connectionTimeout(CONNECT_TIMEOUT)
                .socketTimeout(SILENCE_MAX))
        // BucketRequests retries.
        .overrideConfiguration(c ->
            c.retryStrategy(AwsRetryStrategy.doNotRetry()).apiCallAttemptTimeout(attemptTimeout))
        // Upload bodies are in memory and are signed as a whole. ObjectUpload decides on `Expect`.
        .serviceConfiguration(
            S3Configuration.builder()
                .chunkedEncodingEnabled(false)
                .expectContinueEnabled(false)
                .build())
        // Other stores do not support all of Amazon's checksums, so uploads carry Content-MD5.
        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
  }

  /// Returns the region for a store other than Amazon S3. Every signature includes a region, but
  /// most stores accept any. The instance metadata service is not queried, because that is slow on
  /// machines without one.
  private static Region region() {
    try {
      return new AwsRegionProviderChain(
              new SystemSettingsRegionProvider(), new AwsProfileRegionProvider())
          .getRegion();
    } catch (SdkClientException e) {
      return Region.US_EAST_1; // no region is configured
    }
  }
}
