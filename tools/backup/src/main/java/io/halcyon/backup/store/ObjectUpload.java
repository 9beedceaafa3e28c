package io.halcyon.backup.store;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;

/// Uploads an object in parts while it is written, or in one request if it is small. The object
/// becomes visible only when the upload completes. Buffers one part.
///
/// Every upload carries `Content-MD5`: buckets with Object Lock require a checksum, and all stores
/// support this one.
final class ObjectUpload implements PendingFile {
  /// The minimum part size that S3 allows is 5 MiB.
  private static final int PART_BYTES = 8 << 20;

  private static final int FIRST_BYTES = 64 << 10;

  /// The statuses of `NoSuchUpload`, and of `InvalidPart`, which some servers return instead.
  private static final Set<Integer> UPLOAD_GONE = Set.of(400, 404);

  private static final Set<Integer> PRECONDITION_FAILED = Set.of(412);
  private static final Set<Integer> NOT_IMPLEMENTED = Set.of(501);

  private final BucketRequests requests;
  private final IncompleteUploads uploads;
  private final String bucket;
  private final String key;
  private final boolean exclusive;
  private final List<CompletedPart> parts = new ArrayList<>();
  private final List<String> partChecksums = new ArrayList<>();
  private long uploadedBytes;
  private byte[] part = new byte[FIRST_BYTES];
  private int size;
  private @Nullable String upload;

  /// Whether the last request with a body got no response.
  private boolean unanswered;

  /// @param exclusive whether the object must not exist
  ObjectUpload(BucketRequests requests, String bucket, String key, boolean exclusive) {
    this.exclusive = exclusive;
    this.requests = requests;
    this.uploads = new IncompleteUploads(requests, bucket);
    this.bucket = bucket;
    this.key = key;
  }

  @Override
  public OutputStream out() {
    return new OutputStream() {
      @Override
      public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        for (int done = 0; done < length; ) {
          if (size == PART_BYTES) {
            send();
          }
          int count = Math.min(length - done, PART_BYTES - size);
          if (size + count > part.length) {
            part = Arrays.copyOf(part, Math.min(PART_BYTES, Math.max(size + count, 2 * size)));
          }
          System.arraycopy(bytes, offset + done, part, size, count);
          size += count;
          done += count;
        }
      }
    };
  }

  private <T> T request(Function<S3Client, T> call) throws IOException {
    return requests.send(show(), call);
  }

  private String show() {
    return "s3://" + bucket + "/" + key;
  }

  /// Makes one attempt of a request with a body. A store that refuses a large body may close the
  /// connection before its response can be read, so the next attempt asks before it sends. The
  /// first does not, because the HTTP client then drops the reason for a refusal.
  private <T> T sendBody(Function<AwsRequestOverrideConfiguration, T> call) {
    var options = AwsRequestOverrideConfiguration.builder();
    if (unanswered && size > FIRST_BYTES) {
      options.putHeader("Expect", "100-continue");
    }
    unanswered = false;
    try {
      return call.apply(options.build());
    } catch (SdkClientException e) {
      unanswered = true;
      throw e;
    }
  }

  private RequestBody body() {
    return RequestBody.fromRemainingByteBuffer(ByteBuffer.wrap(part, 0, size));
  }

  /// Returns the value of `Content-MD5` for the first bytes of an array.
  static String md5(byte[] bytes, int length) {
    try {
      MessageDigest digest = MessageDigest.getInstance("MD5");
      digest.update(bytes, 0, length);
      return Base64.getEncoder().encodeToString(digest.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JDK has no MD5, which uploads need", e);
    }
  }

  private String uploadId() throws IOException {
    String id = upload;
    if (id == null) {
      id =
          request(client -> client.createMultipartUpload(r -> r.bucket(bucket).key(key)))
              .uploadId();
      upload = id;
      uploads.started(key, id);
    }
    return id;
  }

  /// Uploads a part.
  private void send() throws IOException {
    int number = parts.size() + 1;
    String checksum = md5(part, size);
    UploadPartRequest header =
        UploadPartRequest.builder()
            .bucket(bucket)
            .key(key)
            .uploadId(uploadId())
            .partNumber(number)
            .contentMD5(checksum)
            .build();
    String tag =
        request(client ->
                sendBody(options ->
                    client.uploadPart(
                        header.toBuilder().overrideConfiguration(options).build(), body())))
            .eTag();
    parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
    partChecksums.add(checksum);
    uploadedBytes += size;
    size = 0;
  }

  @Override
  public void finish() throws IOException {
    String id = upload;
    if (id == null) {
      String checksum = md5(part, size);
      partChecksums.add(checksum);
      uploadedBytes = size;
      publish(ifNoneMatch -> put(checksum, ifNoneMatch));
      return;
    }
    if (size > 0) {
      send();
    }
    publish(ifNoneMatch -> complete(id, ifNoneMatch));
    upload = null;
    uploads.completed(key);
  }

  /// The request that makes the object visible.
  private interface FinalRequest {
    void send(@Nullable String ifNoneMatch) throws IOException;
  }

  private void publish(FinalRequest last) throws IOException {
    boolean conditional = exclusive && requests.mayHaveConditionalWrites();
    try {
      last.send(conditional ? "*" : null);
    } catch (IOException e) {
      if (conditional && BucketRequests.hasStatus(e, NOT_IMPLEMENTED)) {
        requests.onConditionalWriteUnsupported();
        last.send(null);
      } else if (!BucketRequests.hasStatus(e, PRECONDITION_FAILED)) {
        throw e;
      } else if (!request(this::isStored)) {
        // The object is not that of an earlier attempt whose response was lost.
        throw new FileAlreadyExistsException(
            show(), null, "another writer has created it (HTTP 412)");
      }
    }
  }

  private void put(String checksum, @Nullable String ifNoneMatch) throws IOException {
    PutObjectRequest.Builder header =
        PutObjectRequest.builder()
            .bucket(bucket)
            .key(key)
            .contentMD5(checksum)
            .ifNoneMatch(ifNoneMatch);
    var _ =
        request(client ->
            sendBody(options ->
                client.putObject(header.overrideConfiguration(options).build(), body())));
  }

  /// Completing is not idempotent: after a lost response the retry is refused, since the upload is
  /// gone. Then the object's contents decide.
  private void complete(String id, @Nullable String ifNoneMatch) throws IOException {
    try {
      var _ =
          request(client -> {
            String tag =
                client
                    .completeMultipartUpload(r ->
                        r.bucket(bucket)
                            .key(key)
                            .uploadId(id)
                            .ifNoneMatch(ifNoneMatch)
                            .multipartUpload(m -> m.parts(parts)))
                    .eTag();
            // The status is sent before the parts are assembled, so it alone proves nothing.
            if (tag == null && !isStored(client)) {
              throw RetryableException.create("the completion of the upload was not confirmed");
            }
            return true;
          });
    } catch (IOException e) {
      if (!BucketRequests.hasStatus(e, UPLOAD_GONE) || !request(this::isStored)) {
        throw e;
      }
    }
  }

  /// Reads the object back: ETags and metadata are not reliable on every store.
  private boolean isStored(S3Client client) {
    if (BucketStore.size(client, bucket, key) != uploadedBytes) {
      return false;
    }
    for (int index = 0; (long) index * PART_BYTES < uploadedBytes; index++) {
      long from = (long) index * PART_BYTES;
      int length = (int) Math.min(PART_BYTES, uploadedBytes - from);
      byte[] stored = ObjectInput.range(client, bucket, key, from, length);
      if (!md5(stored, length).equals(partChecksums.get(index))) {
        return false;
      }
    }
    return true;
  }

  @Override
  public void close() throws IOException {
    String id = upload;
    if (id != null) {
      upload = null;
      uploads.abandon(key, id);
    }
  }
}
