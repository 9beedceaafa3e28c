package io.halcyon.rpc.version;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/// The version and commit of this build.
public final class Release {
  /// This file is in the CLI's jar, on which no other jar depends, so a new commit recompiles
  /// nothing.
  private static final String COMMIT_FILE = "/META-INF/halcyon/commit.properties";

  private Release() {}

  /// Returns the version from the jar's manifest; `development` when run from classes.
  public static String name() {
    String version = Release.class.getPackage().getImplementationVersion();
    return version == null ? "development" : version;
  }

  /// Returns the commit that the command was built from; empty if the build recorded none.
  static String commit() {
    try (InputStream file = Release.class.getResourceAsStream(COMMIT_FILE)) {
      Properties properties = new Properties();
      if (file != null) {
        properties.load(file);
      }
      return properties.getProperty("commit", "");
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + COMMIT_FILE, e);
    }
  }
}
