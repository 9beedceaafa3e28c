package io.halcyon.cli.backup;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.gaul.s3proxy.S3Proxy;
import org.gaul.s3proxy.auth.AuthenticationType;
import org.gaul.s3proxy.nio2blob.FilesystemNio2BlobStore;

/// An object store in this process, with the bucket `backups`.
final class LocalBucket {
  private LocalBucket() {}

  /// Starts a server with an empty bucket, and tells the S3 client where it is and who we are.
  static AutoCloseable start(Path directory) throws Exception {
    FilesystemNio2BlobStore buckets =
        new FilesystemNio2BlobStore(Files.createDirectory(directory.resolve("s3")).toString());
    buckets.createContainer("backups");
    S3Proxy server =
        S3Proxy.builder()
            .endpoint(URI.create("http://127.0.0.1:0"))
            .awsAuthentication(AuthenticationType.AWS_V4, "somebody", "secret")
            .blobStore(buckets)
            .build();
    server.start();
    Map<String, String> settings =
        Map.of(
            "aws.endpointUrl", "http://127.0.0.1:" + server.getPort(),
            "aws.region", "us-east-1",
            "aws.disableEc2Metadata", "true",
            "aws.accessKeyId", "somebody",
            "aws.secretAccessKey", "secret");
    settings.forEach(System::setProperty);
    return () -> {
      settings.keySet().forEach(System::clearProperty);
      server.stop();
    };
  }
}
