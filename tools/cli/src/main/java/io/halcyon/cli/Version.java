package io.halcyon.cli;

import io.halcyon.rpc.version.Build;
import picocli.CommandLine.IVersionProvider;

/// Tells which Halcyon this is.
public final class Version implements IVersionProvider {
  @Override
  public String[] getVersion() {
    return lines();
  }

  static String[] lines() {
    Build build = Build.CURRENT;
    return new String[] {
      "halcyon " + build.release(),
      "commit  " + (build.commit().isEmpty() ? "unknown" : build.commit())
    };
  }
}
