package io.halcyon.raftstorage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.raftstorage.engine.StorageConfig;
import io.halcyon.raftstorage.engine.StorageEnvironment;
import io.halcyon.raftstorage.entry.EntryReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a fetch finds of earlier ones, and of the store.
class StoreDirectoryTest {
  private static final ShardId SHARD = new ShardId(1);
  private static final NodeId LEADER = new NodeId(1);

  @TempDir Path directory;
  private final StorageEnvironment environment = StorageEnvironment.open(StorageConfig.DEFAULT);
  private StoreDirectory storeDir;

  @BeforeEach
  void open() throws IOException {
    storeDir = StoreDirectory.open(SHARD, directory.resolve("store"), environment);
  }

  @AfterEach
  void close() {
    storeDir.close();
    environment.close();
  }

  @Test
  void whatHasBeenFetchedOutlastsARestart() throws IOException {
    breakOffAfter("part");
    storeDir.close();
    open();
    storeDir.discardUnneeded();

    assertThat(breakOffAfter("more")).containsExactly("part");
  }

  @Test
  void whatHasBeenFetchedGoesWhenTheLogHasBeenEnough() throws IOException {
    breakOffAfter("part");
    write(storeDir);
    storeDir.discardUnneeded();

    assertThat(directory.resolve("store.fetching")).doesNotExist();
  }

  @Test
  void theStoresOwnTablesAreOfferedUntilACheckpointHasBeenDamaged() {
    write(storeDir);
    storeDir.store().flush();
    assertThat(breakOffAfter("part")).isNotEmpty().allMatch(name -> name.endsWith(".sst"));

    CheckpointSource damaged = (_, _, _, into) -> Files.writeString(into.resolve("CURRENT"), "?");
    assertThatThrownBy(() -> storeDir.receive(damaged, LEADER, 1, _ -> true))
        .hasMessageContaining("damaged");

    assertThat(breakOffAfter("part")).isEmpty();
    assertThat(TestEntries.read(storeDir.store(), "k")).isEqualTo("v");
  }

  /// The log may have been purged for it already.
  @Test
  void aCheckpointThatWaitsToBeInstalledIsNotGivenUpForTheNext() throws IOException {
    try (StoreDirectory leader =
        StoreDirectory.open(SHARD, directory.resolve("leader"), environment)) {
      write(leader);
      CheckpointSource source =
          (_, _, _, into) ->
              TestCluster.copyCheckpoint(leader.store(), directory.resolve("scratch"), into);
      assertThat(storeDir.receive(source, LEADER, 1, _ -> true)).isPresent();

      assertThat(storeDir.receive(source, LEADER, 2, _ -> true)).isEmpty();

      assertThat(storeDir.install()).isTrue();
      assertThat(TestEntries.read(storeDir.store(), "k")).isEqualTo("v");
    }
  }

  /// Ratis purges the log up to the checkpoint in any case.
  @Test
  void aCheckpointThatIsNotNewerLeavesTheStoreDurableUpToIt() throws IOException {
    try (StoreDirectory leader =
        StoreDirectory.open(SHARD, directory.resolve("leader"), environment)) {
      write(leader);
      write(storeDir);
      CheckpointSource source =
          (_, _, _, into) ->
              TestCluster.copyCheckpoint(leader.store(), directory.resolve("scratch"), into);
      var checkpoint = storeDir.receive(source, LEADER, 1, _ -> true).orElseThrow();

      assertThat(storeDir.install()).isFalse();

      assertThat(storeDir.durable()).isEqualTo(checkpoint);
    }
  }

  /// A link to itself makes `stat` fail with another error than "no such file".
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStoreWhoseCurrentFileIsNotFoundIsNotReplacedByAnEmptyOne(boolean statFails)
      throws IOException {
    write(storeDir);
    storeDir.store().flush();
    storeDir.close();
    Path current = directory.resolve("store/CURRENT");
    Path aside = Files.move(current, directory.resolve("aside"));
    if (statFails) {
      Files.createSymbolicLink(current, current.getFileName());
    }

    assertThatThrownBy(this::open).hasMessageContaining("CURRENT");

    Files.move(aside, current, StandardCopyOption.REPLACE_EXISTING);
    open();
    assertThat(TestEntries.read(storeDir.store(), "k")).isEqualTo("v");
  }

  private static void write(StoreDirectory storeDir) {
    byte[] entry = TestEntries.put(1, "k", "v");
    storeDir.store().apply(1, 1, new EntryReader(entry, 0, entry.length));
  }

  /// Returns the files that the fetch has found.
  private List<String> breakOffAfter(String file) {
    List<String> found = new ArrayList<>();
    CheckpointSource source =
        (_, _, _, into) -> {
          try (var files = Files.list(into)) {
            files.forEach(each -> found.add(each.getFileName().toString()));
          }
          Files.createFile(into.resolve(file));
          throw new IOException("broken off");
        };
    assertThatThrownBy(() -> storeDir.receive(source, LEADER, 1, _ -> true))
        .hasMessage("broken off");
    return found;
  }
}
