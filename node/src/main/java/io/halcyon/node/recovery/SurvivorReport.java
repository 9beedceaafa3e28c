package io.halcyon.node.recovery;

import io.halcyon.core.file.StrictFiles;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.proto.v1.ClusterState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/// The report of a stopped node for quorum-loss recovery. It contains no keys or values.
///
/// Its text is one line, so that it can be copied from a terminal or a pod's log:
/// `halcyon-survivor-1 node incarnation state replica… checksum`. The state is in base64, and a
/// replica is `shard:term:index:voter,…`.
///
/// @param incarnation that of the node's last start; another start invalidates the report
/// @param state the newest cluster state in any of the node's files
/// @param replicas the undamaged replicas
public record SurvivorReport(
    NodeId node, long incarnation, ClusterState state, List<ReplicaReport> replicas) {
  private static final String FORMAT = "halcyon-survivor-1";
  private static final int FILE_BYTES_MAX = 32 << 20;
  private static final int FIRST_REPLICA = 4;

  /// One replica, with the last entry of its log.
  ///
  /// @param voters the voters of its Raft group; empty if they are unknown or were changing
  public record ReplicaReport(
      ShardId shard, NodeId node, long term, long index, List<NodeId> voters) {
    public ReplicaReport {
      voters = List.copyOf(voters);
    }

    private String text() {
      return shard.value()
          + ":"
          + term
          + ":"
          + index
          + ":"
          + voters.stream()
              .map(voter -> Long.toString(voter.value()))
              .collect(Collectors.joining(","));
    }

    private static ReplicaReport parse(NodeId node, String text) {
      String[] parts = text.split("[:,]");
      return new ReplicaReport(
          new ShardId(Integer.parseInt(parts[0])),
          node,
          Long.parseLong(parts[1]),
          Long.parseLong(parts[2]),
          Arrays.stream(parts).skip(3).map(Long::parseLong).map(NodeId::new).toList());
    }
  }

  public SurvivorReport {
    replicas = List.copyOf(replicas);
  }

  /// Returns the text form, which {@link #read} parses.
  public String text() {
    StringJoiner words =
        new StringJoiner(" ")
            .add(FORMAT)
            .add(Long.toString(node.value()))
            .add(Long.toString(incarnation))
            .add(Base64.getEncoder().encodeToString(state.toByteArray()));
    replicas.forEach(replica -> words.add(replica.text()));
    return words + " " + checksum(words.toString());
  }

  /// Reads a report.
  ///
  /// @throws IOException if the file cannot be read, or is not a complete report
  public static SurvivorReport read(Path file) throws IOException {
    boolean plausible = StrictFiles.isRegularFile(file) && Files.size(file) <= FILE_BYTES_MAX;
    String text = plausible ? Files.readString(file, StandardCharsets.ISO_8859_1).strip() : "";
    String body = text.substring(0, Math.max(0, text.lastIndexOf(' ')));
    if (!body.startsWith(FORMAT + " ") || !text.endsWith(" " + checksum(body))) {
      throw new IOException(
          file + " is not a whole report: make it with `halcyon recover inspect`");
    }
    String[] words = body.split(" ");
    NodeId node = new NodeId(Long.parseLong(words[1]));
    return new SurvivorReport(
        node,
        Long.parseLong(words[2]),
        ClusterState.parseFrom(Base64.getDecoder().decode(words[3])),
        Arrays.stream(words)
            .skip(FIRST_REPLICA)
            .map(word -> ReplicaReport.parse(node, word))
            .toList());
  }

  private static String checksum(String text) {
    CRC32C crc = new CRC32C();
    crc.update(text.getBytes(StandardCharsets.ISO_8859_1));
    return "%08x".formatted(crc.getValue());
  }
}
