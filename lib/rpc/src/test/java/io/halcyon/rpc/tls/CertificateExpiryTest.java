package io.halcyon.rpc.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.certificates.CertificateAuthority;
import io.halcyon.certificates.Subject;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.testing.FakeClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateExpiryTest {
  @Test
  void followsRenewalsUpToTheExpiryOfTheSigningAuthority(@TempDir Path directory)
      throws IOException {
    var authority = CertificateAuthority.create(directory, Duration.ofDays(100));
    var retired = CertificateAuthority.create(directory.resolve("retired"), Duration.ofDays(2));
    var next = CertificateAuthority.create(directory.resolve("next"), Duration.ofDays(900));
    Path bundle =
        Files.writeString(
            directory.resolve("bundle.crt"),
            Files.readString(retired.certificateFile())
                + Files.readString(authority.certificateFile())
                + Files.readString(next.certificateFile()));
    Path certificate = authority.issue(Subject.NODE, List.of("localhost"), Duration.ofDays(10));
    FakeClock clock = new FakeClock();
    PemFiles files = new PemFiles(bundle, certificate, directory.resolve("node.key"));
    Tls tls = Tls.of(files, PeerRole.NODE, PeerRole.NODE, clock);
    assertThat(daysLeft(tls)).isEqualTo(10);

    Path renewed = directory.resolve("renewed");
    authority.issue(Subject.NODE, List.of("localhost"), Duration.ofDays(365), renewed);
    for (String name : List.of("node.crt", "node.key")) {
      Files.move(
          renewed.resolve(name), directory.resolve(name), StandardCopyOption.REPLACE_EXISTING);
    }
    clock.advance(Duration.ofSeconds(2));
    assertThat(daysLeft(tls)).isEqualTo(100);
  }

  private static long daysLeft(Tls tls) {
    long millis =
        tls.certificateExpiry().orElseThrow().toEpochMilli() - SystemClock.INSTANCE.millis();
    return Math.round(millis / 86_400e3);
  }
}
