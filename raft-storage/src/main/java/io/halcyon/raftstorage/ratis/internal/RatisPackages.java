package io.halcyon.raftstorage.ratis.internal;

/// The packages of Ratis whose classes have members that Halcyon uses, as prefixes of class names.
final class RatisPackages {
  static final String SERVER = "org.apache.ratis.server.impl.";
  static final String LOG = "org.apache.ratis.server.raftlog.segmented.";
  static final String METRICS = "org.apache.ratis.server.metrics.";
  static final String STORAGE = "org.apache.ratis.server.storage.";
  static final String UTIL = "org.apache.ratis.util.";

  private RatisPackages() {}
}
