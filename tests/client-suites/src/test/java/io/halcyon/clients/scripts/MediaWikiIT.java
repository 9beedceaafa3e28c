package io.halcyon.clients.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.clients.ClusterOfSuites;
import io.halcyon.clients.Covered;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Runs the maintenance scripts of MediaWiki 1.39: Debian's, or the one in `MW_INSTALL_PATH`.
@Tag("release")
@Tag("environment")
class MediaWikiIT {
  @RegisterExtension static final ClusterOfSuites CLUSTER = new ClusterOfSuites();

  private static final Path SCRIPTS =
      Path.of(
          System.getenv().getOrDefault("MW_INSTALL_PATH", "/usr/share/mediawiki"), "maintenance");

  @Test
  void installsUpdatesAndStoresAPage(@TempDir Path directory) throws IOException, SQLException {
    assertThat(SCRIPTS).as("install mediawiki, php-cli and php-pgsql").exists();
    ClientDatabase database = ClientDatabase.create(CLUSTER, "wiki");
    String settings = "--conf=" + directory.resolve("LocalSettings.php");
    Path page =
        Files.writeString(directory.resolve("Bern.txt"), "On the [[Aare]], west of Zürich.");

    String installed =
        database.run(
            SCRIPTS,
            "php",
            "install.php",
            "--dbtype=postgres",
            "--dbserver=" + CLUSTER.host(),
            "--dbport=" + CLUSTER.port(),
            "--dbname=" + database.name(),
            "--dbuser=" + CLUSTER.user(),
            "--confpath=" + directory,
            "--server=http://localhost",
            "--pass=only-for-this-test",
            "Towns",
            "Admin");
    String updated = database.run(SCRIPTS, "php", "update.php", settings, "--quick");
    database.run(SCRIPTS, "php", "importTextFiles.php", settings, page.toString());

    assertThat(installed).contains("successfully installed");
    assertThat(updated).contains("Done in");
    assertThat(database.run(SCRIPTS, "php", "getText.php", settings, "Bern"))
        .contains(Files.readString(page));
    Covered.say("MediaWiki 1.39", "install.php, update.php, saving and reading a page");
  }
}
