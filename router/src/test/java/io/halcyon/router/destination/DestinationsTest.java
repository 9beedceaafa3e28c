package io.halcyon.router.destination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.backup.store.Store;
import io.halcyon.proto.internal.v1.RouterAnswer;
import io.halcyon.router.peers.PeerRouters;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.JobKind;
import io.halcyon.sql.catalog.store.JobTask;
import io.halcyon.sql.error.SqlError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DestinationsTest {
  private final Path shared;
  private final Path other;

  DestinationsTest(@TempDir Path shared, @TempDir Path other) {
    this.shared = shared;
    this.other = other;
  }

  private static Destinations router(DestinationsConfig config, Destinations... peers) {
    PeerRouters others =
        (question, _) ->
            new PeerRouters.Responses(
                Stream.of(peers)
                    .map(peer ->
                        RouterAnswer.newBuilder()
                            .setDestinationProblem(peer.check(question.getCheckDestination()))
                            .build())
                    .toList(),
                List.of());
    return new Destinations(config, others, () -> "r", List::of);
  }

  private static Destinations router(Path directory, Destinations... peers) {
    return router(DestinationsConfig.of(Map.of("d", directory.toString())), peers);
  }

  private Destinations withKey(String digit, Destinations... peers) throws IOException {
    Path key = Files.writeString(other.resolve("key" + digit), digit.repeat(64));
    return router(
        new DestinationsConfig(
            Map.of("d", shared.toString()),
            Map.of(),
            Map.of("d", key.toString()),
            Map.of(),
            Map.of()),
        peers);
  }

  @Test
  void routersMayMountADirectoryAtDifferentPlaces() throws IOException {
    Destinations peer = router(Files.createSymbolicLink(other.resolve("mount"), shared));
    DestinationPath at = router(shared, peer).resolve("d", "a/b");

    peer.backups(at).store().write("x", new byte[1]);

    assertThat(shared.resolve("a/b/x")).hasSize(1);
    assertThat(shared.toFile().list()).containsExactlyInAnyOrder("a", ".halcyon-destination");
  }

  @Test
  void aDirectoryThatAnotherRouterDoesNotShareIsRefused() throws IOException {
    for (Destinations peer :
        List.of(
            router(other), router(other.resolve("missing")), router(DestinationsConfig.DEFAULT))) {
      assertThatThrownBy(() -> router(shared, peer).resolve("d", ""))
          .hasMessageContaining("router r");
    }
    Files.copy(shared.resolve(".halcyon-destination"), other.resolve(".halcyon-destination"));
    assertThatThrownBy(() -> router(shared, router(other)).resolve("d", ""))
        .hasMessageContaining("does not share");
  }

  @Test
  void aRouterThatJoinsLaterWithAnotherDirectoryDoesNoWork() {
    DestinationPath at = router(shared).resolve("d", "a");
    Destinations late = router(other);

    assertThat(router(shared).obstacle(at)).isNull();
    assertThat(late.obstacle(at)).contains("does not share");
    assertThatThrownBy(() -> late.backups(at)).isInstanceOf(SqlError.class);
    assertThat(other).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(strings = {"d", "d/a"})
  void aBareMountPointIsNotAdoptedWhileAJobUsesItsDestination(String target) {
    JobTask task = new JobTask("backup", "{}", target, 0, JobKind.Lifetime.CONTINUOUS, 0, null);
    Job job = Job.ofTask(7, "", Job.Submitter.ofRole("r", DatabaseDescriptor.FIRST, 0), task);
    Destinations router =
        new Destinations(
            DestinationsConfig.of(Map.of("d", shared.toString(), "dd", other.toString())),
            (_, _) -> new PeerRouters.Responses(List.of(), List.of()),
            () -> "r",
            () -> List.of(job));

    assertThatThrownBy(() -> router.resolve("d", "b")).hasMessageContaining("job 7");
    assertThat(shared).isEmptyDirectory();
    assertThat(router.resolve("dd", "b").target()).isEqualTo("dd/b");
  }

  @Test
  void routersMustHaveTheSameKey() throws IOException {
    DestinationPath at = withKey("1", withKey("1")).resolve("d", "");
    assertThat(withKey("2").obstacle(at)).contains("encryption key");
    assertThat(router(shared).obstacle(at)).contains("encryption key");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "..",
        "../x",
        "a/../../x",
        "/etc",
        "a//b",
        "a/",
        ".halcyon-destination",
        "a\\b",
        "a\nb",
        "s3://b/x",
        "link",
        "link/x"
      })
  void aPathStaysWithinItsDestination(String path) throws IOException {
    Files.createSymbolicLink(shared.resolve("link"), other);
    assertThatThrownBy(() -> router(shared).resolve("d", path))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("22023"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "s3://id:hush@bucket/x",
        "s3://bucket/x?secret=hush",
        "kafka://u:hush@b:9092",
        "relative/hush",
        "https://hush"
      })
  void aBadLocationIsRefusedWithoutBeingQuoted(String location) {
    assertThatThrownBy(() -> DestinationsConfig.of(Map.of("d", location)))
        .hasMessageStartingWith("router.destinations, d")
        .hasMessageNotContaining("hush");
  }

  @Test
  void brokersAreJoinedByPlusBecauseACommaSeparatesDestinations() {
    assertThat(DestinationsConfig.of(Map.of("d", "kafka://a:1+b:2/shop.")).parsed())
        .containsEntry("d", new Destination.Kafka("a:1,b:2", "shop.", null));
  }

  @Test
  void aLostMountIsNeitherCreatedAgainNorWrittenTo() throws IOException {
    Path mount = Files.createDirectory(shared.resolve("mount"));
    Destinations router = router(mount);
    Store store = router.backups(router.resolve("d", "a")).store().at("b");

    Files.move(mount, shared.resolve("gone"));
    assertThatThrownBy(() -> store.write("x", new byte[1])).hasMessageContaining("not mounted");
    assertThat(mount).doesNotExist();

    Files.createDirectory(mount);
    assertThatThrownBy(() -> store.create("x", new byte[1])).hasMessageContaining("not mounted");
    assertThat(mount).isEmptyDirectory();
  }
}
