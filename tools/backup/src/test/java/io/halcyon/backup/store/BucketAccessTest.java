package io.halcyon.backup.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BucketAccessTest {
  @Test
  void requestsAreSignedWithTheFilesCurrentCredentials(@TempDir Path objects, @TempDir Path secrets)
      throws Exception {
    Path file = secrets.resolve("credentials");
    List<String> signatures = new CopyOnWriteArrayList<>();
    FaultyBucket bucket = new FaultyBucket(objects);
    try {
      bucket.behave(request -> {
        signatures.add(request.uri().getPath() + " " + request.headers().get("authorization"));
        return bucket.forward(request);
      });
      URI endpoint = URI.create(System.getProperty("aws.endpointUrl"));
      try (Stores stores = new Stores(new BucketAccess(endpoint, "eu-north-1", file))) {
        for (String id : List.of("first", "second")) {
          Files.writeString(
              file,
              "[default]\naws_access_key_id = %s\naws_secret_access_key = hush\n".formatted(id));
          stores.at("s3://backups/a").write(id, new byte[1]);
          assertThat(signatures.getLast())
              .startsWith("/backups/a/" + id)
              .contains("Credential=" + id + "/", "/eu-north-1/");
        }
      }
    } finally {
      bucket.stop();
    }
  }
}
