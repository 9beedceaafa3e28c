package io.halcyon.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.runtime.Machine;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JvmDefaultsTest {
  private static JvmDefaults on(int cores, long memoryMiB, String options) {
    return new JvmDefaults(
        new Machine(cores, memoryMiB << 20, 32 << 20, 4096), Map.of("HALCYON_JAVA_OPTS", options));
  }

  @ParameterizedTest
  @CsvSource({
    "512, true, 128, Serial",
    "2048, true, 1024, G1",
    "16384, true, 8192, Z",
    "16384, false, 4096, G1",
    "1048576, false, 32768, Z"
  })
  void heapAndCollectorFollowTheMemory(
      long memoryMiB, boolean limited, int heapMiB, String collector) {
    assertThat(on(2, memoryMiB, "").ofServer(limited))
        .contains("-Xmx" + heapMiB + "m", "-XX:+Use" + collector + "GC");
  }

  @ParameterizedTest
  @CsvSource({
    "-Xmx256m, Serial",
    "-Xmx2G, G1",
    "-Xmx8g, Z",
    "-Xmx8g -Xmx262144k, Serial",
    "-XX:MaxHeapSize=8589934592, Z",
    "-XX:MaxRAMPercentage=62.5, Z",
    "-XX:MaxRAM=1g -XX:MaxRAMPercentage=25, Serial"
  })
  void theCollectorFollowsTheUsersHeap(String options, String collector) {
    JvmDefaults defaults = on(2, 16384, options);

    assertThat(defaults.ofServer(false))
        .contains("-XX:+Use" + collector + "GC")
        .noneMatch(option -> option.startsWith("-Xmx"));
    assertThat(defaults.ofLocalMember(4))
        .contains("-XX:+Use" + collector + "GC")
        .noneMatch(option -> option.startsWith("-Xmx"));
  }

  @Test
  void nothingContradictsTheUsersOptions() {
    assertThat(on(2, 16384, "-Xmx8g -XX:+UseParallelGC").ofServer(false)).isEmpty();
    assertThat(on(2, 16384, "-Xms6g").ofServer(false)).contains("-Xmx6144m");
    assertThat(on(2, 4096, "-Xmn512m").ofServer(false))
        .noneMatch(option -> option.contains("NewSize"));
    assertThat(
            new JvmDefaults(Machine.SMALL, Map.of("JAVA_TOOL_OPTIONS", "-Xmx1g -XX:+UseZGC"))
                .ofServer(false))
        .isEmpty();
  }

  @Test
  void quotedOptionsCount() {
    var environment = Map.of("JDK_JAVA_OPTIONS", "\"-XX:+UseSerialGC\" '-Xmx256m'");

    assertThat(new JvmDefaults(MachineDefaultsTest.LARGE, environment).ofServer(false)).isEmpty();
  }

  @Test
  void localMembersShareTheMachine() {
    assertThat(on(2, 24576, "").ofLocalMember(4))
        .containsExactlyInAnyOrder(
            "-Xmx256m",
            "-Xms64m",
            "-XX:NewSize=40m",
            "-XX:+UseSerialGC",
            "-XX:MaxDirectMemorySize=128m",
            "-XX:ActiveProcessorCount=2");
    assertThat(on(32, 65536, "").ofLocalMember(4))
        .contains("-Xmx1024m", "-XX:+UseG1GC", "-XX:ActiveProcessorCount=16");
    assertThat(on(32, 8192, "").ofLocalMember(4)).contains("-Xmx512m");
  }
}
