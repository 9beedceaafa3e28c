package io.halcyon.backup.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.HeadObjectRequest;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsRequest;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/// Objects of a bucket whose keys begin alike.
final class BucketStore implements Store {
  private static final int NOT_FOUND = 404;

  private final S3Client client;
  private final Stores stores;
  private final String bucket;
  private final String prefix;

  /// @param prefix of all keys, without a slash at its end; empty for the whole bucket
  BucketStore(S3Client client, Stores stores, String bucket, String prefix) {
    this.client = client;
    this.stores = stores;
    this.bucket = bucket;
    this.prefix = prefix;
  }

  /// Returns a path without empty steps and steps upwards.
  static String normal(String path) {
    Deque<String> steps = new ArrayDeque<>();
    for (String step : path.split("/")) {
      if (step.equals("..")) {
        steps.pollLast();
      } else if (!step.isEmpty() && !step.equals(".")) {
        steps.add(step);
      }
    }
    return String.join("/", steps);
  }

  @Override
  public String place() {
    return "s3://" + bucket + (prefix.isEmpty() ? "" : "/" + prefix);
  }

  private String key(String name) {
    return prefix.isEmpty() ? name : prefix + "/" + name;
  }

  /// Returns how the keys below begin.
  private String root() {
    return prefix.isEmpty() ? "" : prefix + "/";
  }

  /// Does something, and says of a failure what it was about.
  static <T> T asked(String about, Supplier<T> call) throws IOException {
    try {
      return call.get();
    } catch (SdkException e) {
      throw new IOException(about + ": " + e.getMessage(), e);
    }
  }

  @Override
  public long size(String name) throws IOException {
    return asked(
        show(name),
        () -> {
          try {
            return client
                .headObject(HeadObjectRequest.builder().bucket(bucket).key(key(name)).build())
                .contentLength();
          } catch (S3Exception e) {
            if (e.statusCode() == NOT_FOUND) {
              return -1L;
            }
            throw e;
          }
        });
  }

  @Override
  public Instant modified(String name) throws IOException {
    // The protocol truncates it to seconds.
    return asked(show(name), () -> client.headObject(r -> r.bucket(bucket).key(key(name))))
        .lastModified()
        .plusSeconds(1);
  }

  @Override
  public List<String> files() throws IOException {
    return asked(
        place(),
        () ->
            client.listObjectsV2Paginator(r -> r.bucket(bucket).prefix(root())).contents().stream()
                .map(object -> object.key().substring(root().length()))
                // Some stores list folders as objects.
                .filter(name -> !name.isEmpty() && !name.endsWith("/"))
                .toList());
  }

  @Override
  public InputStream read(String name, long size) {
    return new ObjectInput(client, bucket, key(name), size);
  }

  @Override
  public FileDraft write(String name) {
    return new ObjectDraft(client, bucket, key(name));
  }

  @Override
  public boolean isEmpty() throws IOException {
    return asked(
        place(),
        () ->
            client
                .listObjectsV2(
                    ListObjectsV2Request.builder().bucket(bucket).prefix(root()).maxKeys(1).build())
                .contents()
                .isEmpty());
  }

  @Override
  public void remove(String name) throws IOException {
    asked(show(name), () -> client.deleteObject(request -> request.bucket(bucket).key(key(name))));
  }

  @Override
  public void delete(String first) throws IOException {
    remove(first);
    asked(
        place(),
        () -> {
          abandon(root());
          deleteAll(root());
          return true;
        });
  }

  /// Deletes objects one by one: not every store knows how to delete several at once.
  private void deleteAll(String below) {
    for (S3Object object :
        client
            .listObjectsV2Paginator(
                ListObjectsV2Request.builder().bucket(bucket).prefix(below).build())
            .contents()) {
      client.deleteObject(request -> request.bucket(bucket).key(object.key()));
    }
  }

  /// Gives up uploads that were begun: their parts take room, and are in no list of objects.
  private void abandon(String below) {
    for (MultipartUpload upload :
        client
            .listMultipartUploads(
                ListMultipartUploadsRequest.builder().bucket(bucket).prefix(below).build())
            .uploads()) {
      client.abortMultipartUpload(
          request -> request.bucket(bucket).key(upload.key()).uploadId(upload.uploadId()));
    }
  }

  @Override
  public List<Store> below() throws IOException {
    return asked(
        place(),
        () -> {
          List<Store> found = new ArrayList<>();
          for (CommonPrefix common :
              client
                  .listObjectsV2Paginator(
                      ListObjectsV2Request.builder()
                          .bucket(bucket)
                          .prefix(root())
                          .delimiter("/")
                          .build())
                  .commonPrefixes()) {
            found.add(new BucketStore(client, stores, bucket, normal(common.prefix())));
          }
          return found;
        });
  }

  @Override
  public String locate(Store other) {
    if (!(other instanceof BucketStore there) || !there.bucket.equals(bucket)) {
      return other.place();
    }
    // Paths know how to be relative to each other, whatever they are paths of.
    return Path.of("/", prefix).relativize(Path.of("/", there.prefix)).toString();
  }

  @Override
  public Store at(String location) {
    return Stores.isBucket(location) || location.startsWith("/")
        ? stores.at(location)
        : new BucketStore(client, stores, bucket, normal(prefix + "/" + location));
  }
}
