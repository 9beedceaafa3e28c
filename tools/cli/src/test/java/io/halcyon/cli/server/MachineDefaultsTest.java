package io.halcyon.cli.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.config.ConfigException;
import io.halcyon.core.config.ConfigLoader;
import io.halcyon.core.config.Configured;
import io.halcyon.core.runtime.Machine;
import io.halcyon.raftstorage.engine.StorageConfig;
import java.util.List;
import org.junit.jupiter.api.Test;

class MachineDefaultsTest {
  private static final long MIB = 1L << 20;
  private static final long GIB = 1L << 30;
  static final Machine LARGE = new Machine(32, 64 * GIB, 15 * GIB, 1 << 20);

  static Configured<ServerConfig> load(Machine machine, String... flags) {
    var loader = ConfigLoader.of("", ServerConfig.DEFAULT).flags(List.of(flags));
    return MachineDefaults.apply(loader, machine).load();
  }

  private static StorageConfig storage(Machine machine, String... flags) {
    return load(machine, flags).value().node().storage();
  }

  @Test
  void smallMachinesGetTheDocumentedDefaults() {
    assertThat(load(Machine.SMALL).value()).isEqualTo(ServerConfig.DEFAULT);
    assertThat(load(new Machine(1, 256 * MIB, 64 * MIB, 256)).value())
        .isEqualTo(ServerConfig.DEFAULT);
  }

  @Test
  void aSmallHeapOnALargeHostStaysSmall() {
    assertThat(load(new Machine(64, 256 * GIB, 256 * MIB, 4096)).value())
        .isEqualTo(ServerConfig.DEFAULT);
  }

  @Test
  void aLargeMachineGetsMoreOfEverything() {
    ServerConfig config = load(LARGE).value();

    assertThat(config.router().connectionsPerNode()).isEqualTo(8);
    assertThat(config.node().peer().eventLoops()).isEqualTo(8);
    assertThat(config.node().replica().entriesInFlightMax()).isEqualTo(2);
    assertThat(config.node().storage())
        .isEqualTo(
            new StorageConfig(
                6 * GIB, 1536 * MIB, 64 * MIB, 512 * MIB, 960 * MIB, 2 * GIB, 16, 16_384, true));
  }

  @Test
  void aPodSpendsAFifthOnTheBlockCacheAndATwentiethOnMemtables() {
    StorageConfig storage = storage(new Machine(4, 2 * GIB, GIB, 4096));

    assertThat(storage.cacheBytes()).isEqualTo(2 * GIB / 5);
    assertThat(storage.writeBufferBytesMax()).isEqualTo(2 * GIB / 20);
  }

  @Test
  void aHeapThatFillsItsContainerLeavesTheBlockCacheSmall() {
    assertThat(storage(new Machine(4, 8 * GIB, 6 * GIB, 4096)).cacheBytes()).isEqualTo(128 * MIB);
  }

  @Test
  void explicitSettingsWinAndDependentDefaultsFollowThem() {
    assertThat(load(LARGE, "--node.storage.cache-bytes=256MiB").toString())
        .contains("node.storage.cache-bytes=268435456 (--node.storage.cache-bytes)")
        .contains("node.storage.write-buffer-bytes-max=67108864 (machine)");
    assertThat(storage(LARGE, "--node.storage.write-buffer-bytes-max=8MiB").shardWriteBufferBytes())
        .isEqualTo(16 * MIB);
    assertThat(
            storage(Machine.SMALL, "--node.storage.shard-write-buffer-bytes=64MiB")
                .writeBufferBytesMax())
        .isEqualTo(64 * MIB);
  }

  @Test
  void aMalformedSettingIsReportedAndNotReplaced() {
    assertThatThrownBy(() -> load(LARGE, "--node.storage.cache-bytes=much"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("node.storage.cache-bytes=much");
  }
}
