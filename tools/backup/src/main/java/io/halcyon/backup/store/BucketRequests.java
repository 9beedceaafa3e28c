package io.halcyon.backup.store;

import io.halcyon.core.hlc.SystemClock;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.xml.stream.XMLStreamException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.ApiCallAttemptTimeoutException;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.services.s3.S3Client;

/// Sends requests to an object store, and retries transient failures with exponential backoff.
/// Retries are limited by time, whereas the SDK's own retries are limited only by count.
///
/// Thread-safe.
final class BucketRequests implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(BucketRequests.class);

  private static final BackoffStrategy BACKOFF =
      BackoffStrategy.exponentialDelayHalfJitter(Duration.ofMillis(100), Duration.ofSeconds(5));

  /// Single failures are normal, and not worth a warning.
  private static final int ATTEMPT_WARNED = 4;

  private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(2);
  private static final Set<Integer> TEMPORARY_STATUSES = Set.of(408, 429, 500, 502, 503, 504);

  /// Transient error codes that can occur with other statuses, even 200. `BadDigest` means an
  /// upload was corrupted in transit.
  private static final Set<String> TEMPORARY_CODES =
      Set.of(
          "BadDigest",
          "ConditionalRequestConflict",
          "IncompleteBody",
          "InternalError",
          "OperationAborted",
          "RequestTimeout",
          "ServiceUnavailable");

  private final S3Client client;
  private final Duration timeout;
  private final CountDownLatch closed = new CountDownLatch(1);

  /// Whether the store has responded yet. Until then, an unknown host is treated as a misconfigured
  /// endpoint.
  private volatile boolean answered;

  private volatile boolean lacksConditionalWrites;

  /// @param client a client with retries disabled
  /// @param timeout how long a request is retried, from its first failure
  BucketRequests(S3Client client, Duration timeout) {
    this.client = client;
    this.timeout = timeout;
  }

  /// Sends idempotent requests.
  ///
  /// @param about the object or location, for messages
  /// @throws IOException caused by the SDK's last exception
  <T> T send(String about, Function<S3Client, T> requests) throws IOException {
    return send(about, timeout, requests);
  }

  /// Like {@link #send}, but with a short retry timeout, because the store may have just failed.
  <T> T cleanUp(String about, Function<S3Client, T> requests) throws IOException {
    return send(
        about, timeout.compareTo(CLEANUP_TIMEOUT) < 0 ? timeout : CLEANUP_TIMEOUT, requests);
  }

  private <T> T send(String about, Duration limit, Function<S3Client, T> requests)
      throws IOException {
    long deadlineNanos = 0;
    for (int attempt = 1; ; attempt++) {
      try {
        T result = attempt(requests);
        answered = true;
        return result;
      } catch (SdkException e) {
        if (!isTemporary(e)) {
          throw new IOException(about + ": " + describe(e), e);
        }
        long now = SystemClock.INSTANCE.monotonicNanos();
        if (attempt == 1) {
          deadlineNanos = now + limit.toNanos();
        }
        if (deadlineNanos - now <= 0) {
          throw new IOException(
              "%s: %s; gave up after %d attempts, --patience sets how long to retry"
                  .formatted(about, describe(e), attempt),
              e);
        }
        if (attempt == ATTEMPT_WARNED) {
          log.atWarn()
              .addKeyValue("object", about)
              .addKeyValue("problem", describe(e))
              .log("the object store keeps failing; retrying");
        }
        pause(Math.min(deadlineNanos - now, BACKOFF.computeDelay(attempt + 1).toNanos()));
      }
    }
  }

  /// Uses a virtual thread, because the SDK ends an attempt by interrupting it. That closes the
  /// socket only of a virtual thread, and closing a TLS socket otherwise waits for a stalled write.
  private <T> T attempt(Function<S3Client, T> requests) throws InterruptedIOException {
    FutureTask<T> task = new FutureTask<>(() -> requests.apply(client));
    Thread.ofVirtual().name("halcyon-bucket-request").start(task);
    try {
      return task.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException thrown) {
        throw thrown;
      }
      throw new IllegalStateException("a request to the object store failed", e.getCause());
    } catch (InterruptedException _) {
      task.cancel(true);
      throw interrupted();
    }
  }

  /// A response may have no body, and so neither a code nor a message.
  private static String describe(SdkException failure) {
    if (!(failure instanceof AwsServiceException refusal)) {
      return Objects.requireNonNullElse(failure.rawMessage(), failure.toString());
    }
    AwsErrorDetails details = refusal.awsErrorDetails();
    String code = details == null ? null : details.errorCode();
    String message = details == null ? null : details.errorMessage();
    return "HTTP "
        + refusal.statusCode()
        + (code == null ? "" : " " + code)
        + (message == null ? "" : ": " + message);
  }

  private boolean isTemporary(SdkException failure) {
    if (failure instanceof AwsServiceException refusal) {
      String code =
          refusal.awsErrorDetails() == null ? null : refusal.awsErrorDetails().errorCode();
      return TEMPORARY_STATUSES.contains(refusal.statusCode())
          || (code != null && TEMPORARY_CODES.contains(code))
          || refusal.isThrottlingException()
          // The SDK has corrected its clock for the next request.
          || refusal.isClockSkewException();
    }
    boolean broken =
        failure instanceof RetryableException || failure instanceof ApiCallAttemptTimeoutException;
    for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateException
          || (cause instanceof UnknownHostException && !answered)) {
        return false;
      }
      // A truncated response may surface as malformed XML.
      broken |= cause instanceof IOException || cause instanceof XMLStreamException;
    }
    return broken;
  }

  private void pause(long nanos) throws IOException {
    try {
      if (closed.await(nanos, TimeUnit.NANOSECONDS)) {
        throw new IOException("the connection to the object store was closed");
      }
    } catch (InterruptedException _) {
      throw interrupted();
    }
  }

  private static InterruptedIOException interrupted() {
    Thread.currentThread().interrupt();
    return new InterruptedIOException("interrupted while waiting for the object store");
  }

  /// Returns false once the store has refused a conditional write as not implemented.
  boolean mayHaveConditionalWrites() {
    return !lacksConditionalWrites;
  }

  void onConditionalWriteUnsupported() {
    lacksConditionalWrites = true;
  }

  /// Returns whether a failure of {@link #send} is a response with one of these HTTP statuses.
  static boolean hasStatus(IOException failure, Set<Integer> statuses) {
    return failure.getCause() instanceof AwsServiceException refusal
        && statuses.contains(refusal.statusCode());
  }

  @Override
  public void close() {
    closed.countDown();
    client.close();
  }
}
