package io.halcyon.rpc.tls;

import io.halcyon.core.hlc.PhysicalClock;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A key manager that reloads the certificate when its files change. The files are checked during a
/// handshake, at most once per interval, so a renewed certificate takes effect without a restart or
/// a background thread. While the files are invalid, the last valid credentials stay in use.
///
/// Thread-safe. A check takes microseconds, so it may run on an event loop.
final class ReloadingCredentials extends X509ExtendedKeyManager {
  private static final Logger log = LoggerFactory.getLogger(ReloadingCredentials.class);

  private final PemFiles files;
  private final PhysicalClock clock;
  private final long checkNanos;

  /// A handshake requests the alias, the chain and the key separately, and a reload in between must
  /// not mix them. An alias therefore identifies one generation, and the previous generation is
  /// kept.
  private Credentials current; // guarded by this

  private @Nullable Credentials previous; // guarded by this
  private int generation; // guarded by this
  private List<Object> stamps; // guarded by this
  private long checkedNanos; // guarded by this

  /// @throws IOException if the files cannot be read or used
  ReloadingCredentials(PemFiles files, Duration checkEvery, PhysicalClock clock)
      throws IOException {
    this.files = files;
    this.clock = clock;
    this.checkNanos = checkEvery.toNanos();
    this.stamps = stamps();
    this.current = files.read();
    this.checkedNanos = clock.monotonicNanos();
  }

  PemFiles files() {
    return files;
  }

  synchronized Credentials current() {
    long now = clock.monotonicNanos();
    if (now - checkedNanos >= checkNanos) {
      checkedNanos = now;
      renew();
    }
    return current;
  }

  private void renew() {
    try {
      List<Object> found = stamps();
      if (found.equals(stamps)) {
        return;
      }
      Credentials renewed = files.read();
      previous = current;
      current = renewed;
      generation++;
      stamps = found;
      log.atInfo().addKeyValue("files", files.all()).log("certificates renewed");
    } catch (IOException e) {
      log.atWarn()
          .addKeyValue("files", files.all())
          .addKeyValue("why", e.getMessage())
          .log("changed certificates cannot be used; the ones before go on");
    }
  }

  private List<Object> stamps() throws IOException {
    List<Object> found = new ArrayList<>();
    for (Path file : files.all()) {
      BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
      found.add(attributes.lastModifiedTime());
      found.add(attributes.size());
      found.add(String.valueOf(attributes.fileKey()));
    }
    return found;
  }

  private synchronized @Nullable String alias(String keyType) {
    PrivateKey key = current().key();
    return key != null && key.getAlgorithm().equals(keyType) ? Integer.toString(generation) : null;
  }

  private synchronized @Nullable Credentials of(String alias) {
    return alias.equals(Integer.toString(generation)) ? current : previous;
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String keyType, Principal @Nullable [] issuers, SSLEngine engine) {
    return alias(keyType);
  }

  @Override
  public @Nullable String chooseEngineClientAlias(
      String[] keyTypes, Principal @Nullable [] issuers, SSLEngine engine) {
    for (String keyType : keyTypes) {
      String alias = alias(keyType);
      if (alias != null) {
        return alias;
      }
    }
    return null;
  }

  @Override
  public @Nullable String chooseServerAlias(
      String keyType, Principal @Nullable [] issuers, Socket socket) {
    return alias(keyType);
  }

  @Override
  public @Nullable String chooseClientAlias(
      String[] keyTypes, Principal @Nullable [] issuers, Socket socket) {
    throw new IllegalStateException("clients use engines");
  }

  @Override
  public X509Certificate @Nullable [] getCertificateChain(String alias) {
    Credentials named = of(alias);
    return named == null ? null : named.chain().toArray(X509Certificate[]::new);
  }

  @Override
  public @Nullable PrivateKey getPrivateKey(String alias) {
    Credentials named = of(alias);
    return named == null ? null : named.key();
  }

  @Override
  public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
    String alias = alias(keyType);
    return alias == null ? null : new String[] {alias};
  }

  @Override
  public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
    return getClientAliases(keyType, issuers);
  }
}
