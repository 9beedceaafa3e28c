package io.halcyon.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.backup.format.BackupClaim;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.store.FaultyBucket.Response;
import io.halcyon.core.runtime.Randomness;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A bucket's store with servers that fail, or that differ from Amazon's.
@Tag("release")
class BucketFaultsTest {
  private static final byte[] SMALL = {1, 2, 3};

  /// Two parts.
  private static final byte[] LARGE = new byte[(8 << 20) + 100];

  @SuppressWarnings("NullAway.Init") // set before all tests
  private static FaultyBucket bucket;

  private final Stores stores = new Stores();

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    new Random(7).nextBytes(LARGE);
    bucket = new FaultyBucket(directory);
  }

  @AfterEach
  void heal() {
    bucket.behave(bucket::forward);
    stores.close();
  }

  @AfterAll
  static void stop() throws Exception {
    bucket.stop();
  }

  private static void put(Store store, String name, byte[] bytes) throws IOException {
    try (PendingFile pendingFile = store.write(name)) {
      pendingFile.out().write(bytes);
      pendingFile.finish();
    }
  }

  private static void assertHolds(Store store, String name, byte[] bytes) throws IOException {
    try (InputStream in = store.read(name, store.size(name))) {
      assertThat(Arrays.mismatch(in.readAllBytes(), bytes)).isEqualTo(-1);
    }
  }

  @Test
  void aRequestOutlastsARunOfTemporaryFailures() throws IOException {
    List<Response> failures =
        List.of(
            Response.error(503, "SlowDown"),
            Response.error(500, "InternalError"),
            Response.of(502, "<html>Bad Gateway"),
            Response.error(400, "RequestTimeout"),
            Response.of(429, ""));
    AtomicInteger count = new AtomicInteger();
    bucket.behave(request ->
        count.get() < failures.size()
            ? failures.get(count.getAndIncrement())
            : bucket.forward(request));
    Store store = stores.at("s3://backups/run");
    put(store, "small", SMALL);
    assertHolds(store, "small", SMALL);
  }

  @Test
  void everyKindOfRequestIsRetried() throws IOException {
    AtomicInteger count = new AtomicInteger();
    bucket.behave(request ->
        count.getAndIncrement() % 2 == 0 ? Response.of(503, "") : bucket.forward(request));
    Store store = stores.at("s3://backups/kinds");
    put(store, "one/large", LARGE);
    assertHolds(store, "one/large", LARGE);
    assertThat(store.files()).containsExactly("one/large");
    assertThat(store.modified("one/large")).isNotNull();
    assertThat(store.below()).hasSize(1);
    store.delete("one/large");
    assertThat(store.isEmpty()).isTrue();
  }

  private static void create(Store store, byte[] bytes) throws IOException {
    store.create("file", bytes);
  }

  /// Answers like a store with conditional writes.
  private static Response conditionally(FaultyBucket.Request request) throws IOException {
    var head =
        new FaultyBucket.Request(
            "HEAD", URI.create(request.uri().getPath()), Map.of(), new byte[0]);
    return "*".equals(request.headers().get("if-none-match"))
            && bucket.forward(head).status() == 200
        ? Response.error(412, "PreconditionFailed")
        : bucket.forward(request);
  }

  @Test
  void anObjectIsCreatedOnlyOnce() throws IOException {
    bucket.behave(BucketFaultsTest::conditionally);
    Store store = stores.at("s3://backups/once");
    create(store, SMALL);
    for (byte[] other : List.of(new byte[] {3, 2, 1}, LARGE)) {
      assertThatThrownBy(() -> create(store, other))
          .isInstanceOf(FileAlreadyExistsException.class)
          .hasMessageContainingAll("s3://backups/once/file", "412");
    }
    assertHolds(store, "file", SMALL);
    assertThat(store.files()).containsExactly("file");
  }

  @Test
  void aCreationWhoseResponseIsLostSucceeds() throws IOException {
    AtomicInteger count = new AtomicInteger();
    bucket.behave(request -> {
      Response response = conditionally(request);
      return count.getAndIncrement() == 0 ? Response.of(504, "") : response;
    });
    create(stores.at("s3://backups/own"), SMALL);
    assertHolds(stores.at("s3://backups/own"), "file", SMALL);
  }

  @Test
  void aStoreMayLackConditionalWrites() throws IOException {
    bucket.behave(request ->
        request.headers().containsKey("if-none-match")
            ? Response.error(501, "NotImplemented")
            : bucket.forward(request));
    Store store = stores.at("s3://backups/plain");
    create(store, SMALL);
    assertHolds(store, "file", SMALL);
  }

  @Test
  void aStoreThatIgnoresConditionsStillHasOneWriter() throws IOException {
    var place = new BackupDirectory(stores.at("s3://backups/claimed"), null);
    BackupClaim first = BackupClaim.take(place, Randomness.identity());
    assertThatThrownBy(() -> BackupClaim.take(place, Randomness.identity())).hasMessageContaining("another backup");
    assertThatThrownBy(() -> BackupClaim.take(place, Randomness.identity())).hasMessageContaining("another backup");
    first.requireHeld();
  }

  @Test
  void aRefusalGivesItsStatusAndAnyReason() {
    Store store = stores.at("s3://backups/refused");
    bucket.behave(_ -> Response.of(403, ""));
    assertThatThrownBy(() -> store.size("file"))
        .hasMessageContaining("HTTP 403")
        .hasMessageNotContaining("null");
    bucket.behave(request ->
        request.headers().containsKey("expect")
            ? Response.of(403, "")
            : Response.error(403, "AccessDenied"));
    assertThatThrownBy(() -> create(store, new byte[2 << 20]))
        .hasMessageContaining("HTTP 403 AccessDenied");
  }

  @Test
  void anUploadThatNobodyReadsTimesOutAndIsRetried() throws IOException {
    String endpoint = System.getProperty("aws.endpointUrl");
    // The kernel accepts the connections, and buffers less than the body.
    try (ServerSocket deaf = new ServerSocket();
        Stores impatient = new Stores(Duration.ofMillis(1), Duration.ofMillis(300))) {
      deaf.setReceiveBufferSize(4096);
      deaf.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      System.setProperty("aws.endpointUrl", "http://127.0.0.1:" + deaf.getLocalPort());
      assertThatThrownBy(() -> create(impatient.at("s3://backups/deaf"), new byte[8 << 20]))
          .hasMessageContainingAll("s3://backups/deaf/file", "timeout", "gave up after 2 attempts");
    } finally {
      System.setProperty("aws.endpointUrl", endpoint);
    }
  }

  @Test
  void aShortReadIsRepeated() throws IOException {
    Store store = stores.at("s3://backups/short");
    put(store, "small", SMALL);
    AtomicInteger reads = new AtomicInteger();
    bucket.behave(request ->
        request.method().equals("GET") && reads.getAndIncrement() == 0
            ? Response.of(206, "x")
            : bucket.forward(request));
    assertHolds(store, "small", SMALL);
  }

  @Test
  void retriesEndWithThePatience() {
    bucket.behave(_ -> Response.error(503, "SlowDown"));
    try (Stores impatient = new Stores(Duration.ofMillis(200))) {
      assertThatThrownBy(() -> put(impatient.at("s3://backups/down"), "small", SMALL))
          .hasMessageContainingAll("s3://backups/down/small", "SlowDown", "--patience");
    }
  }

  @Test
  void aRefusalIsNotRetried() {
    AtomicInteger count = new AtomicInteger();
    bucket.behave(_ -> {
      count.incrementAndGet();
      return Response.error(403, "AccessDenied");
    });
    assertThatThrownBy(() -> put(stores.at("s3://backups/denied"), "small", SMALL))
        .hasMessageContaining("AccessDenied");
    assertThat(count).hasValue(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"dropped", "gateway", "truncated"})
  void anUploadWhoseLastAnswerIsLostSucceeds(String how) throws IOException {
    AtomicInteger completions = new AtomicInteger();
    bucket.behave(request -> {
      if (!request.completesUpload()) {
        return bucket.forward(request);
      }
      if (completions.getAndIncrement() > 0) {
        return Response.error(404, "NoSuchUpload");
      }
      assertThat(bucket.forward(request).status()).isEqualTo(200);
      return switch (how) {
        case "dropped" -> Response.LOST;
        case "gateway" -> Response.of(504, "");
        default -> Response.of(200, "<CompleteMultipartUploadResult><Loc");
      };
    });
    Store store = stores.at("s3://backups/" + how);
    put(store, "large", LARGE);
    assertHolds(store, "large", LARGE);
  }

  @Test
  void anotherObjectOfTheSameSizeIsNotTakenForTheUpload() throws IOException {
    Store store = stores.at("s3://backups/other");
    put(store, "large", new byte[LARGE.length]);
    AtomicInteger completions = new AtomicInteger();
    bucket.behave(request -> {
      if (!request.completesUpload()) {
        return bucket.forward(request);
      }
      // A server sends its status before it has assembled the parts.
      return completions.getAndIncrement() == 0
          ? Response.of(200, "")
          : Response.error(404, "NoSuchUpload");
    });
    assertThatThrownBy(() -> put(store, "large", LARGE)).hasMessageContaining("NoSuchUpload");
  }

  @Test
  void everyUploadCarriesTheChecksumThatObjectLockRequires() throws IOException {
    bucket.behave(request ->
        request.method().equals("PUT")
                && !md5(request.body()).equals(request.headers().get("content-md5"))
            ? Response.error(400, "InvalidRequest")
            : bucket.forward(request));
    Store store = stores.at("s3://backups/locked");
    put(store, "small", SMALL);
    put(store, "large", LARGE);
    assertHolds(store, "large", LARGE);
  }

  @Test
  void writingNeedsNoPermissionToDelete() throws IOException {
    bucket.behave(request ->
        request.method().equals("DELETE")
            ? Response.error(403, "AccessDenied")
            : bucket.forward(request));
    Store store = stores.at("s3://backups/append-only");
    put(store, "large", LARGE);
    assertHolds(store, "large", LARGE);
  }

  private static String md5(byte[] bytes) throws IOException {
    try {
      return Base64.getEncoder().encodeToString(MessageDigest.getInstance("MD5").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IOException(e);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"empty", "unimplemented", "unfiltered"})
  void anInterruptedUploadIsFoundAndAbortedHoweverTheServerListsUploads(String listing)
      throws IOException {
    Store series = stores.at("s3://backups/" + listing);
    // Never closed, as after a crash.
    series.write("monday/data/large").out().write(LARGE);
    series.write("monday2/data/large").out().write(LARGE);
    if (listing.equals("unfiltered")) {
      // The first release recorded no uploads.
      series.remove("monday/data/large.upload");
    } else {
      assertThat(series.below()).hasSize(2);
    }
    bucket.behave(request -> {
      if (!request.listsUploads()) {
        return bucket.forward(request);
      }
      if (listing.equals("unimplemented")) {
        return Response.error(501, "NotImplemented");
      }
      return listing.equals("unfiltered") && !request.query().contains("prefix=")
          ? bucket.forward(request)
          : Response.of(200, "<ListMultipartUploadsResult/>");
    });
    series.at("monday").delete("first");
    assertThat(bucket.uploads())
        .doesNotContain(listing + "/monday/")
        .contains(listing + "/monday2/");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sso.auth.SsoProfileCredentialsProviderFactory",
        "ssooidc.SsoOidcProfileTokenProviderFactory",
        "sts.internal.StsWebIdentityCredentialsProviderFactory"
      })
  void theModulesThatTheSdkLoadsForAProfileAreThere(String factory) throws ClassNotFoundException {
    assertThat(Class.forName("software.amazon.awssdk.services." + factory)).isNotInterface();
  }

  @Test
  void anObjectIsAbsentOnlyIfAListingAgrees() throws IOException {
    Store store = stores.at("s3://backups/absent");
    put(store, "small", SMALL);
    AtomicInteger heads = new AtomicInteger();
    bucket.behave(request ->
        request.method().equals("HEAD") && heads.getAndIncrement() == 0
            ? Response.of(404, "")
            : bucket.forward(request));

    assertThat(store.size("small")).isEqualTo(SMALL.length);
    assertThat(store.size("sma")).isEqualTo(-1);
    assertThatThrownBy(() -> stores.at("s3://no-such-bucket/x").size("small"))
        .isInstanceOf(IOException.class);
    for (int status : List.of(403, 404)) {
      bucket.behave(_ -> Response.of(status, ""));
      assertThatThrownBy(() -> store.size("small")).isInstanceOf(IOException.class);
    }
  }

  /// Each such request would add a delete marker to a versioned bucket.
  @Test
  void whatIsGoneIsNotDeletedAgain() throws IOException {
    Store shared = stores.at("s3://backups/markers/shared");
    put(shared, "notes.txt", SMALL);
    AtomicInteger deletions = new AtomicInteger();
    bucket.behave(request -> {
      deletions.addAndGet(request.method().equals("DELETE") ? 1 : 0);
      return bucket.forward(request);
    });

    new BackupDirectory(shared, null).delete();
    new BackupDirectory(shared.at("../empty"), null).delete();

    assertThat(deletions).hasValue(0);
  }
}
