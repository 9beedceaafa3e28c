package io.halcyon.node.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.rpc.version.ClusterVersions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeDirectoryTest {
  private static final NodeIdentity IDENTITY = new NodeIdentity("c1", new NodeId(7), 12);

  @TempDir Path parent;

  @Test
  void theIdentitySurvivesARestartAndCountsStarts() throws IOException {
    Path root = parent.resolve("not/yet/there");
    try (NodeDirectory directory = NodeDirectory.open(root)) {
      assertThat(directory.identity()).isEmpty();
      directory.save(IDENTITY);
    }
    try (NodeDirectory directory = NodeDirectory.open(root)) {
      assertThat(directory.identity()).contains(IDENTITY);
      assertThat(directory.nextStart(IDENTITY).incarnation()).isEqualTo(13);
    }
    try (NodeDirectory directory = NodeDirectory.open(root)) {
      assertThat(directory.identity()).map(NodeIdentity::incarnation).contains(13L);
    }
  }

  @Test
  void aFileSystemWithoutHardLinksIsRefused() throws IOException {
    try (var zip = FileSystems.newFileSystem(parent.resolve("z.zip"), Map.of("create", "true"))) {
      Path root = Files.createDirectory(zip.getPath("/data"));

      assertThatThrownBy(() -> NodeDirectory.openToServe(root).close())
          .isInstanceOf(IOException.class)
          .hasMessageContaining("needs a file system with hard links");
    }
    try (var _ = NodeDirectory.openToServe(parent)) {
      assertThat(parent.resolve("LOCK.link")).doesNotExist();
    }
  }

  @Test
  void checkpointsThatWereBeingSentAtACrashDoNotStay() throws IOException {
    Path table;
    try (NodeDirectory directory = NodeDirectory.open(parent)) {
      Path checkpoint = Files.createDirectories(directory.outgoing().resolve("s1-1"));
      table = Files.createFile(checkpoint.resolve("1.sst"));
    }
    NodeDirectory.open(parent).close();

    assertThat(table).doesNotExist();
  }

  @Test
  void anyDamageToTheIdentityIsRefused() throws IOException {
    try (NodeDirectory directory = NodeDirectory.open(parent)) {
      directory.save(IDENTITY);
      Path file = parent.resolve("identity.properties");
      String whole = Files.readString(file);
      for (int length = 0; length < whole.length() - 1; length++) {
        Files.writeString(file, whole.substring(0, length));
        assertRefused(directory, "identity file");
      }
      Files.writeString(file, whole.replace("incarnation=12", "incarnation=11"));
      assertRefused(directory, "checksum");
      Files.writeString(file, whole.replace("node=7", "node=\\u00zz"));
      assertRefused(directory, "is damaged");
      Files.writeString(file, whole.replace("node=7", "node=x"));
      assertRefused(directory, "is damaged");
      Files.write(file, new byte[] {(byte) 0xC3, (byte) 0x28});
      assertRefused(directory, "is damaged");
      Files.writeString(file, whole);
      assertThat(directory.identity()).contains(IDENTITY);
    }
  }

  private static void assertRefused(NodeDirectory directory, String reason) {
    assertThatThrownBy(directory::identity)
        .isInstanceOf(IOException.class)
        .hasMessageContaining("identity file")
        .hasMessageContaining(reason);
  }

  @Test
  void aTornReplacementLeavesTheOldFile() throws IOException {
    try (NodeDirectory directory = NodeDirectory.open(parent)) {
      directory.save(IDENTITY);
      Files.writeString(parent.resolve("identity.properties.new"), "half");
      assertThat(directory.identity()).contains(IDENTITY);
      directory.nextStart(IDENTITY);
      assertThat(directory.identity()).map(NodeIdentity::incarnation).contains(13L);
    }
  }

  @Test
  void theDirectoryIsOfOneNodeAtATime() throws IOException {
    try (NodeDirectory directory = NodeDirectory.open(parent)) {
      assertThat(directory.root()).isEqualTo(parent);
      assertThatThrownBy(() -> NodeDirectory.open(parent))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("in use by another node");
    }
    NodeDirectory.open(parent).close();
  }

  @Test
  void theClusterStateIsKept() throws IOException {
    ClusterState state =
        ClusterState.newBuilder()
            .setClusterId("c1")
            .setLevel(ClusterVersions.OLDEST_MIGRATED)
            .setVersion(3)
            .addNodes(NodeRecord.newBuilder().setId(1).setRpcAddress("127.0.0.1:1"))
            .build();
    try (NodeDirectory directory = NodeDirectory.open(parent)) {
      assertThat(directory.state()).isEmpty();
      directory.saveState(state);
      assertThat(directory.state()).contains(state);
      Files.write(parent.resolve("cluster-state.pb"), "damaged".getBytes(StandardCharsets.UTF_8));
      assertThatThrownBy(directory::state)
          .isInstanceOf(IOException.class)
          .hasMessageContaining("cluster state file")
          .hasMessageContaining("is damaged");
    }
  }

  /// States are saved in the background, in any order, and up to any moment.
  @Test
  void neitherAnOlderStateNorOneAfterTheEndIsSaved() throws IOException {
    NodeDirectory directory = NodeDirectory.open(parent);
    try (directory) {
      directory.saveState(ClusterState.newBuilder().setVersion(3).build());
      directory.saveState(ClusterState.newBuilder().setVersion(2).build());
    }
    assertThatThrownBy(() -> directory.saveState(ClusterState.newBuilder().setVersion(4).build()))
        .hasRootCauseMessage("the directory is closed, and may be another node's by now");
    assertThat(directory.state().map(ClusterState::getVersion)).contains(3L);
  }

  @Test
  void whatANewerReleaseHasWrittenIsNotTouched() throws IOException {
    try (NodeDirectory directory = NodeDirectory.open(parent)) {
      directory.saveState(ClusterState.newBuilder().setLevel(1_000).build());
    }
    assertThatThrownBy(() -> NodeDirectory.open(parent))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("too old for cluster version 1000");
  }

  @Test
  void whatNoReleaseHasWrittenIsNotTouched() throws IOException {
    try (NodeDirectory directory = NodeDirectory.open(parent)) {
      directory.saveState(ClusterState.newBuilder().setLevel(9).build());
    }
    assertThatThrownBy(() -> NodeDirectory.open(parent))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("cluster version 9 is older than that of any release. Start 0.4.0");
  }

  @Test
  void theReplicasOnceHeldAreRemembered() throws IOException {
    try (NodeDirectory directory = NodeDirectory.open(parent)) {
      assertThat(directory.hasHeld(new ShardId(3))).isFalse();
      directory.markHeld(new ShardId(3));
      directory.markHeld(new ShardId(3));
    }
    try (NodeDirectory directory = NodeDirectory.open(parent)) {
      assertThat(directory.hasHeld(new ShardId(3))).isTrue();
      assertThat(directory.hasHeld(new ShardId(4))).isFalse();
    }
  }

  @Test
  void aNodeWithAnIdentityNeedsTheBoundOfItsClock() throws IOException {
    try (NodeDirectory directory = NodeDirectory.open(parent)) {
      directory.hlcBound(new FakeClock()).close();
      directory.save(IDENTITY);
      directory.hlcBound(new FakeClock()).close();
      Path file = parent.resolve("hlc-bound");
      Files.write(file, new byte[0]);
      assertThatThrownBy(() -> directory.hlcBound(new FakeClock()))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("missing or empty");
      Files.delete(file);
      assertThatThrownBy(() -> directory.hlcBound(new FakeClock()))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("missing or empty");
    }
  }

  /// A link to itself makes `stat` fail with another error than "no such file".
  @ParameterizedTest
  @ValueSource(strings = {"identity.properties", "cluster-state.pb", "held", "repairing"})
  void aFileThatCannotBeLookedUpIsNotTakenForAbsent(String name) throws IOException {
    ShardId shard = new ShardId(1);
    try (NodeDirectory directory = NodeDirectory.open(parent)) {
      Files.createSymbolicLink(parent.resolve(name), Path.of(name));

      List<ThrowingCallable> questions =
          switch (name) {
            case "identity.properties" ->
                List.of(directory::identity, () -> directory.hlcBound(new FakeClock()));
            case "cluster-state.pb" -> List.of(directory::state);
            case "held" -> List.of(directory::held, () -> directory.hasHeld(shard));
            default -> List.of(() -> directory.isRepairing(shard));
          };

      questions.forEach(question ->
          assertThatThrownBy(question)
              .isInstanceOfAny(IOException.class, UncheckedIOException.class));
    }
  }

  @Test
  void anOpenDirectoryIsClosedToOthersButNotToItsGroup() throws IOException {
    Path root = Files.createDirectory(parent.resolve("volume"));
    Files.setAttribute(root, "unix:mode", 02775);

    NodeDirectory.open(root).close();

    assertThat((Integer) Files.getAttribute(root, "unix:mode") & 07777).isEqualTo(02770);
  }
}
