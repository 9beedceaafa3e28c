package io.halcyon.cli.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.halcyon.core.file.DurableFiles;
import io.halcyon.core.file.StrictFiles;
import io.halcyon.router.sql.DefaultIsolation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The state that `halcyon cluster` persists for a cluster of local processes, in `cluster.json` in
/// the data directory. Immutable.
///
/// @param config the settings file of all processes; empty for none
/// @param firstNodes the initial node count
/// @param tls whether connections use TLS, with the certificates in the same directory
/// @param defaultIsolation the routers' flag; null for none. It is then omitted from the file,
///   which earlier releases can thus still read
public record ClusterManifest(
    int shards,
    int firstNodes,
    String config,
    boolean tls,
    List<Member> members,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable DefaultIsolation defaultIsolation) {
  static final String HOST = "127.0.0.1";
  private static final String FILE = "cluster.json";
  private static final ObjectMapper JSON =
      new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);

  public ClusterManifest {
    members = List.copyOf(members);
  }

  /// Returns the cluster of a directory, if there is one.
  static Optional<ClusterManifest> load(Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    return StrictFiles.exists(file)
        ? Optional.of(JSON.readValue(file.toFile(), ClusterManifest.class))
        : Optional.empty();
  }

  /// Saves the manifest atomically.
  void save(Path directory) throws IOException {
    DurableFiles.write(directory.resolve(FILE), JSON.writeValueAsBytes(this));
  }

  List<Member> nodes() {
    return members.stream().filter(Member::isNode).toList();
  }

  List<Member> routers() {
    return members.stream().filter(member -> !member.isNode()).toList();
  }

  Optional<Member> find(String name) {
    return members.stream().filter(member -> member.name().equals(name)).findFirst();
  }

  /// Returns the cluster with a member added, or replaced by name.
  ClusterManifest with(Member member) {
    List<Member> changed = new ArrayList<>(members);
    int index = -1;
    for (int i = 0; i < changed.size(); i++) {
      if (changed.get(i).name().equals(member.name())) {
        index = i;
      }
    }
    if (index < 0) {
      changed.add(member);
    } else {
      changed.set(index, member);
    }
    return new ClusterManifest(shards, firstNodes, config, tls, changed, defaultIsolation);
  }

  ClusterManifest with(DefaultIsolation level) {
    return new ClusterManifest(shards, firstNodes, config, tls, members, level);
  }

  /// Returns the certificate directory of a cluster.
  static Path certificates(Path directory) {
    return directory.resolve("certificates");
  }

  /// Returns the addresses of all nodes.
  List<String> contacts() {
    return nodes().stream().map(Member::address).toList();
  }
}
