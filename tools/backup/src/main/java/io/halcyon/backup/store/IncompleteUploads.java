package io.halcyon.backup.store;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.S3Exception;

/// Tracks a bucket's multipart uploads, whose parts use space but do not appear in object listings.
///
/// Not every server lists uploads by prefix. While an upload is in progress, the marker object
/// `KEY.upload` therefore holds its ID. The marker also reveals the folder of a backup that was
/// interrupted during its first files.
///
/// Thread-safe.
record IncompleteUploads(BucketRequests requests, String bucket) {
  private static final Logger log = LoggerFactory.getLogger(IncompleteUploads.class);
  private static final String RECORD = ".upload";

  /// Invalid, forbidden, not allowed, not implemented.
  private static final Set<Integer> REFUSED = Set.of(400, 403, 405, 501);

  private String show(String key) {
    return "s3://" + bucket + "/" + key;
  }

  /// Records an upload that has been created.
  void started(String key, String id) throws IOException {
    byte[] bytes = id.getBytes(StandardCharsets.UTF_8);
    String md5 = ObjectUpload.md5(bytes, bytes.length);
    var _ =
        requests.send(
            show(key + RECORD),
            client ->
                client.putObject(
                    r -> r.bucket(bucket).key(key + RECORD).contentMD5(md5),
                    RequestBody.fromBytes(bytes)));
  }

  /// Deletes the marker of a completed upload. A refusal is ignored, so that writing a backup needs
  /// no delete permission.
  void completed(String key) throws IOException {
    try {
      var _ =
          requests.send(
              show(key + RECORD),
              client -> client.deleteObject(r -> r.bucket(bucket).key(key + RECORD)));
    } catch (IOException e) {
      if (!BucketRequests.hasStatus(e, REFUSED)) {
        throw e;
      }
      log.atDebug().addKeyValue("problem", e.getMessage()).log("an upload's record stays");
    }
  }

  /// Aborts an upload of this process and deletes its marker.
  void abandon(String key, String id) throws IOException {
    var _ =
        requests.cleanUp(
            show(key),
            client -> {
              var _ = abort(client, key, id);
              return client.deleteObject(r -> r.bucket(bucket).key(key + RECORD));
            });
  }

  /// Aborts all uploads under a prefix.
  ///
  /// @param keys the keys of the objects under the prefix
  void abortAll(String prefix, List<String> keys) throws IOException {
    for (String key : keys) {
      if (key.endsWith(RECORD)) {
        String uploaded = key.substring(0, key.length() - RECORD.length());
        var _ =
            requests.send(
                show(key),
                client ->
                    abort(
                        client,
                        uploaded,
                        client.getObjectAsBytes(r -> r.bucket(bucket).key(key)).asUtf8String()));
      }
    }
    // An upload has no marker if an older version started it, or if the response to its creation
    // was lost.
    List<MultipartUpload> listed = list(prefix);
    for (MultipartUpload upload : listed.isEmpty() ? list(null) : listed) {
      if (upload.key().startsWith(prefix)) {
        var _ =
            requests.send(
                show(upload.key()), client -> abort(client, upload.key(), upload.uploadId()));
      }
    }
  }

  /// Returns the uploads that the server lists, of the whole bucket if the prefix is null.
  private List<MultipartUpload> list(@Nullable String prefix) throws IOException {
    try {
      return requests.send(
          "s3://" + bucket,
          client ->
              client
                  .listMultipartUploadsPaginator(r -> r.bucket(bucket).prefix(prefix))
                  .uploads()
                  .stream()
                  .toList());
    } catch (IOException e) {
      if (!BucketRequests.hasStatus(e, REFUSED)) {
        throw e;
      }
      log.atDebug().addKeyValue("problem", e.getMessage()).log("uploads cannot be listed");
      return List.of();
    }
  }

  /// Returns false if the upload had ended already.
  private boolean abort(S3Client client, String key, String id) {
    try {
      client.abortMultipartUpload(r -> r.bucket(bucket).key(key).uploadId(id));
      return true;
    } catch (S3Exception e) {
      if (e.statusCode() == BucketStore.NOT_FOUND) {
        return false;
      }
      throw e;
    }
  }
}
