package io.halcyon.backup.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.gaul.s3proxy.S3Proxy;
import org.gaul.s3proxy.auth.AuthenticationType;
import org.gaul.s3proxy.nio2blob.FilesystemNio2BlobStore;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What every store does, with a directory and with an S3 server.
@Tag("slow")
class StoreTest {
  @SuppressWarnings("NullAway.Init") // set before all tests
  private static S3Proxy server;

  @TempDir Path directory;

  @BeforeAll
  static void start(@TempDir Path buckets) throws Exception {
    FilesystemNio2BlobStore store = new FilesystemNio2BlobStore(buckets.toString());
    store.createContainer("backups");
    server =
        S3Proxy.builder()
            .endpoint(URI.create("http://127.0.0.1:0"))
            .awsAuthentication(AuthenticationType.AWS_V4, "somebody", "secret")
            .blobStore(store)
            .build();
    server.start();
    Map.of(
            "aws.endpointUrl", "http://127.0.0.1:" + server.getPort(),
            "aws.region", "us-east-1",
            "aws.disableEc2Metadata", "true",
            "aws.accessKeyId", "somebody",
            "aws.secretAccessKey", "secret")
        .forEach(System::setProperty);
  }

  @AfterAll
  static void stop() throws Exception {
    server.stop();
    List.of(
            "aws.endpointUrl",
            "aws.region",
            "aws.disableEc2Metadata",
            "aws.accessKeyId",
            "aws.secretAccessKey")
        .forEach(System::clearProperty);
  }

  private Store open(Stores stores, String kind) {
    return stores.at(kind.equals("bucket") ? "s3://backups/shop" : directory + "/shop");
  }

  private static void put(Store store, String name, byte[] bytes) throws IOException {
    try (PendingFile pendingFile = store.write(name)) {
      pendingFile.out().write(bytes, 0, bytes.length / 2);
      pendingFile.out().write(bytes, bytes.length / 2, bytes.length - bytes.length / 2);
      assertThat(store.size(name)).isEqualTo(-1);
      pendingFile.finish();
    }
  }

  private static byte[] get(Store store, String name) throws IOException {
    try (InputStream in = store.read(name, store.size(name))) {
      return in.readAllBytes();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"directory", "bucket"})
  void filesAreThereWholeOrNotAtAll(String kind) throws IOException {
    // Several parts and pieces, the last of which is not full.
    byte[] large = new byte[20 << 20];
    new Random(7).nextBytes(large);
    try (Stores stores = new Stores()) {
      Store store = open(stores, kind);
      assertThat(store.isEmpty()).isTrue();
      assertThat(store.below()).isEmpty();
      put(store, "monday/data/large", large);
      put(store, "monday/small", new byte[] {1, 2, 3});
      try (PendingFile abandoned = store.write("monday/data/abandoned")) {
        abandoned.out().write(large);
      }
      assertThat(store.size("monday/data/abandoned")).isEqualTo(-1);
      assertThat(get(store, "monday/data/large")).isEqualTo(large);
      assertThat(get(store, "monday/small")).containsExactly(1, 2, 3);
      assertThat(store.isEmpty()).isFalse();

      Store monday = store.below().getFirst();
      assertThat(monday.place()).isEqualTo(store.place() + "/monday");
      Store tuesday = store.at("tuesday");
      assertThat(tuesday.locate(monday)).isEqualTo("../monday");
      assertThat(tuesday.at("../monday").size("small")).isEqualTo(3);

      monday.remove("data/large");
      monday.remove("data/large");
      assertThat(monday.size("data/large")).isEqualTo(-1);
      assertThat(monday.size("small")).isEqualTo(3);
      monday.delete("small");
      assertThat(store.below()).isEmpty();
    }
  }
}
