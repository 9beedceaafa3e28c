package io.halcyon.testkit;

import io.halcyon.core.file.StrictFiles;
import io.halcyon.rpc.FreePorts;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;

/// The loopback ports of a cluster. They are saved with its data, because the nodes persist each
/// other's addresses and so need the same ports after a restart.
///
/// @param nodes the ports of each node
public record ClusterPorts(int router, int routerHttp, int routerPostgres, List<OfNode> nodes) {
  private static final String FILE = "ports.properties";

  /// The router's default port.
  public static final int USUAL_ROUTER = 7400;

  private static final int USUAL_ROUTER_HTTP = 7480;
  private static final int USUAL_ROUTER_POSTGRES = 7432;
  private static final int USUAL_NODE = 7410;
  private static final int USUAL_NODE_HTTP = 7481;

  /// How ports are chosen for a new cluster.
  enum Choice {
    USUAL,
    FREE
  }

  /// The ports of one node.
  public record OfNode(int rpc, int peer, int http) {}

  public ClusterPorts {
    nodes = List.copyOf(nodes);
  }

  /// Returns the default ports of a node. Nodes are numbered from 0.
  public static OfNode usual(int node) {
    return new OfNode(USUAL_NODE + 2 * node, USUAL_NODE + 2 * node + 1, USUAL_NODE_HTTP + node);
  }

  /// Loads the ports saved in a directory, or chooses and saves new ones.
  ///
  /// @throws BindException if a saved port is in use; saved ports cannot be replaced
  static ClusterPorts of(Path directory, int nodes, Choice choice) throws IOException {
    Path file = directory.resolve(FILE);
    if (StrictFiles.exists(file)) {
      return load(file, nodes);
    }
    ClusterPorts chosen = choose(nodes, choice);
    chosen.save(file);
    return chosen;
  }

  private static ClusterPorts choose(int nodes, Choice choice) {
    int router = take(USUAL_ROUTER, choice);
    int routerHttp = take(USUAL_ROUTER_HTTP, choice);
    int routerPostgres = take(USUAL_ROUTER_POSTGRES, choice);
    List<OfNode> each = new ArrayList<>();
    for (int i = 0; i < nodes; i++) {
      OfNode usual = usual(i);
      each.add(
          new OfNode(
              take(usual.rpc(), choice), take(usual.peer(), choice), take(usual.http(), choice)));
    }
    // A new cluster numbers its nodes in the order of their addresses.
    each.sort(Comparator.comparingInt(OfNode::rpc));
    return new ClusterPorts(router, routerHttp, routerPostgres, each);
  }

  /// Adds ports for one more node, then saves and returns the result.
  ClusterPorts withNode(Path directory) throws IOException {
    List<OfNode> more = new ArrayList<>(nodes);
    more.add(new OfNode(FreePorts.take(), FreePorts.take(), FreePorts.take()));
    ClusterPorts all = new ClusterPorts(router, routerHttp, routerPostgres, more);
    all.save(directory.resolve(FILE));
    return all;
  }

  private static ClusterPorts load(Path file, int nodes) throws IOException {
    Properties saved = new Properties();
    try (var reader = Files.newBufferedReader(file)) {
      saved.load(reader);
    }
    List<OfNode> each = new ArrayList<>();
    for (int i = 1; saved.containsKey("node." + i + ".rpc"); i++) {
      String node = "node." + i;
      each.add(
          new OfNode(
              required(file, saved, node + ".rpc"),
              required(file, saved, node + ".peer"),
              required(file, saved, node + ".http")));
    }
    if (each.size() != nodes) {
      throw new IOException(
          file.getParent()
              + " holds a cluster of "
              + each.size()
              + " nodes; start it with as many, or give another directory");
    }
    return new ClusterPorts(
        required(file, saved, "router.rpc"),
        required(file, saved, "router.http"),
        required(file, saved, "router.postgres"),
        each);
  }

  private static int required(Path file, Properties saved, String key) throws IOException {
    int port;
    try {
      port = Integer.parseInt(saved.getProperty(key, ""));
    } catch (NumberFormatException e) {
      throw new IOException(file + " has no port for " + key, e);
    }
    if (!FreePorts.isFree(port)) {
      throw new BindException(
          "port "
              + port
              + " ("
              + key
              + " in "
              + file
              + ") is taken by another process; is the cluster running already?");
    }
    return port;
  }

  private void save(Path file) throws IOException {
    Properties saved = new Properties();
    saved.setProperty("router.rpc", Integer.toString(router));
    saved.setProperty("router.http", Integer.toString(routerHttp));
    saved.setProperty("router.postgres", Integer.toString(routerPostgres));
    for (int i = 0; i < nodes.size(); i++) {
      String node = "node." + (i + 1);
      saved.setProperty(node + ".rpc", Integer.toString(nodes.get(i).rpc()));
      saved.setProperty(node + ".peer", Integer.toString(nodes.get(i).peer()));
      saved.setProperty(node + ".http", Integer.toString(nodes.get(i).http()));
    }
    try (var writer = Files.newBufferedWriter(file)) {
      saved.store(writer, "Ports of this cluster; its nodes remember each other by them.");
    }
  }

  private static int take(int usual, Choice choice) {
    return choice == Choice.USUAL && FreePorts.isFree(usual) ? usual : FreePorts.take();
  }
}
