package io.halcyon.backup.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/// A store that consists of a bucket's objects under a key prefix.
final class BucketStore implements Store {
  static final int NOT_FOUND = 404;

  private final BucketRequests requests;
  private final Stores stores;
  private final String bucket;
  private final String prefix;

  /// @param prefix the prefix of all keys, without a trailing slash; empty for the whole bucket
  BucketStore(BucketRequests requests, Stores stores, String bucket, String prefix) {
    this.requests = requests;
    this.stores = stores;
    this.bucket = bucket;
    this.prefix = prefix;
  }

  /// Normalizes a path by resolving empty, `.` and `..` segments.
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

  /// Returns the key prefix with its trailing slash; empty for the whole bucket.
  private String root() {
    return prefix.isEmpty() ? "" : prefix + "/";
  }

  @Override
  public long size(String name) throws IOException {
    return requests.send(show(name), client -> size(client, bucket, key(name)));
  }

  /// Returns the size of an object; -1 if there is none.
  static long size(S3Client client, String bucket, String key) {
    try {
      return client.headObject(r -> r.bucket(bucket).key(key)).contentLength();
    } catch (S3Exception e) {
      if (e.statusCode() != NOT_FOUND) {
        throw e;
      }
    }
    // A HEAD response has no error code, and a missing bucket or a gateway that has lost its route
    // also returns 404. A listing fails in those cases.
    List<S3Object> listed =
        client.listObjectsV2(r -> r.bucket(bucket).prefix(key).maxKeys(1)).contents();
    if (listed.stream().anyMatch(object -> object.key().equals(key))) {
      throw RetryableException.create("the object is listed, but was not found");
    }
    return -1;
  }

  @Override
  public Instant modified(String name) throws IOException {
    // S3 truncates the modification time to seconds, so round up.
    return requests
        .send(show(name), client -> client.headObject(r -> r.bucket(bucket).key(key(name))))
        .lastModified()
        .plusSeconds(1);
  }

  @Override
  public SortedMap<String, Long> sizes() throws IOException {
    SortedMap<String, Long> sizes = new TreeMap<>();
    for (S3Object object : objects()) {
      // Some stores list folders as objects.
      if (!object.key().endsWith("/")) {
        sizes.put(object.key().substring(root().length()), object.size());
      }
    }
    return sizes;
  }

  private List<S3Object> objects() throws IOException {
    return requests.send(
        place(),
        client ->
            client.listObjectsV2Paginator(r -> r.bucket(bucket).prefix(root())).contents().stream()
                .toList());
  }

  @Override
  public InputStream read(String name, long size) {
    return new ObjectInput(requests, bucket, key(name), size);
  }

  @Override
  public PendingFile create(String name) {
    return new ObjectUpload(requests, bucket, key(name), true);
  }

  @Override
  public PendingFile write(String name) {
    return new ObjectUpload(requests, bucket, key(name), false);
  }

  @Override
  public boolean isEmpty() throws IOException {
    return requests
        .send(
            place(),
            client -> client.listObjectsV2(r -> r.bucket(bucket).prefix(root()).maxKeys(1)))
        .contents()
        .isEmpty();
  }

  @Override
  public void remove(String name) throws IOException {
    deleteObject(key(name));
  }

  private void deleteObject(String key) throws IOException {
    var _ =
        requests.send(
            "s3://" + bucket + "/" + key,
            client -> client.deleteObject(r -> r.bucket(bucket).key(key)));
  }

  @Override
  public void delete(String first) throws IOException {
    // In a versioned bucket, deleting an object that is not there adds a delete marker.
    if (size(first) >= 0) {
      remove(first);
    }
    List<String> keys = objects().stream().map(S3Object::key).toList();
    new IncompleteUploads(requests, bucket).abortAll(root(), keys);
    // Delete one at a time, because not every store supports batch deletes.
    for (String key : keys) {
      deleteObject(key);
    }
  }

  @Override
  public List<Store> below() throws IOException {
    return requests.send(
        place(),
        client ->
            client
                .listObjectsV2Paginator(r -> r.bucket(bucket).prefix(root()).delimiter("/"))
                .commonPrefixes()
                .stream()
                .<Store>map(
                    common -> new BucketStore(requests, stores, bucket, normal(common.prefix())))
                .toList());
  }

  @Override
  public String locate(Store other) {
    if (!(other instanceof BucketStore there) || !there.bucket.equals(bucket)) {
      return other.place();
    }
    // Path is used only to compute the relative key; the file system is not accessed.
    return Path.of("/", prefix).relativize(Path.of("/", there.prefix)).toString();
  }

  @Override
  public Store at(String location) {
    return Stores.isBucket(location) || location.startsWith("/")
        ? stores.at(location)
        : new BucketStore(requests, stores, bucket, normal(prefix + "/" + location));
  }
}
