package io.halcyon.backup.format;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.halcyon.backup.BackupException;
import io.halcyon.backup.store.Store;
import io.halcyon.core.runtime.Lists;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A location that holds one backup.
///
/// ```
/// MANIFEST.json          written last; sealed if the backup is encrypted
/// MANIFEST.json.sha256   its checksum, as `sha256sum -c` reads it
/// data/*.records         see RecordFileWriter
/// CLAIM, CLAIM-*         written first; see BackupClaim
/// KEEP                   optional; no rotation deletes the backup
/// ```
///
/// Holds only the location and the key. Thread-safe.
public final class BackupDirectory {
  /// The file whose presence marks a complete backup.
  public static final String MANIFEST = "MANIFEST.json";

  /// The file that protects a backup from rotation. Its content is only informational.
  public static final String KEEP = "KEEP";

  /// The files that a backup writes, with the suffixes that stores give to unfinished ones.
  private static final Pattern BACKUP_FILE =
      Pattern.compile(
          "(MANIFEST\\.json(\\.sha256)?|data/[a-z0-9-]+\\.records|"
              + BackupClaim.FILES
              + ")((\\.[0-9a-f]{16})?\\.tmp|\\.upload)?");

  private static final String CHECKSUM = "MANIFEST.json.sha256";
  static final String DATA = "data";
  private static final long MANIFEST_BYTES_MAX = 256L << 20;

  private static final ObjectMapper JSON =
      JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();

  private final Store store;
  private final @Nullable BackupKey key;

  /// The envelope of an encrypted manifest, which is readable without the key.
  ///
  /// @param encryption the encryption scheme, {@link BackupKey#SCHEME}
  /// @param key the fingerprint of the key
  /// @param sealed the encrypted manifest
  private record SealedManifest(int format, String encryption, String key, byte[] sealed) {}

  /// @param key the backup's encryption key; null for none
  public BackupDirectory(Store store, @Nullable BackupKey key) {
    this.store = store;
    this.key = key;
  }

  public Store store() {
    return store;
  }

  /// Returns the directory of another backup that uses the same key.
  public BackupDirectory at(String location) {
    return new BackupDirectory(store.at(location), key);
  }

  /// Returns whether the location holds a complete backup.
  public boolean isBackup() throws IOException {
    return store.size(MANIFEST) >= 0;
  }

  /// Returns whether the backup is protected from rotation.
  public boolean isKept() throws IOException {
    return store.size(KEEP) >= 0;
  }

  /// Protects the backup from rotation.
  ///
  /// @param reason a sentence to write into the file
  public void keep(String reason) throws IOException {
    String text = "halcyon backup rotate keeps this backup while this file exists.\n" + reason;
    store.write(KEEP, (text + "\n").getBytes(StandardCharsets.UTF_8));
  }

  /// Returns whether every file here has a name that a complete or incomplete backup uses.
  public boolean hasOnlyBackupFiles() throws IOException {
    return store.files().stream().allMatch(BACKUP_FILE.asMatchPredicate());
  }

  /// Deletes the backup, its manifest first. Other files in its folder stay.
  public void delete() throws IOException {
    if (hasOnlyBackupFiles()) {
      store.delete(MANIFEST);
      return;
    }
    // In a versioned bucket, deleting an object that is not there adds a delete marker.
    if (isBackup()) {
      store.remove(MANIFEST);
    }
    for (String file : store.files()) {
      if (isBackupFile(file)) {
        store.remove(file);
      }
    }
  }

  /// Checks that a new backup can be written.
  ///
  /// @throws BackupException if the location is not empty
  public void begin() throws IOException {
    if (isBackup()) {
      throw new BackupException(store.place() + " already holds a backup; choose a new location");
    }
    if (!store.isEmpty()) {
      throw new BackupException(
          store.place()
              + " is not empty; choose a new location, or delete it if it holds only an "
              + "interrupted backup");
    }
  }

  /// Creates a record file.
  public RecordFileWriter write(String name, int shard) throws IOException {
    return new RecordFileWriter(store.create(DATA + "/" + name), name, shard, key);
  }

  /// Opens a file of records.
  InputStream read(DataFile file) throws IOException {
    String name = DATA + "/" + file.name();
    long size = store.size(name);
    if (size != file.bytes()) {
      throw new BackupException(wrongSize(file, size));
    }
    return store.read(name, size);
  }

  /// Returns a message for each file of a manifest that is missing or has the wrong size. Reads no
  /// file contents.
  public List<String> damage(Manifest manifest) throws IOException {
    Map<String, Long> sizes = store.at(DATA).sizes();
    List<String> damage = new ArrayList<>();
    for (DataFile file : manifest.files()) {
      long size = sizes.getOrDefault(file.name(), -1L);
      if (size != file.bytes()) {
        damage.add(wrongSize(file, size));
      }
    }
    return damage;
  }

  private String wrongSize(DataFile file, long size) {
    return size < 0
        ? show(file) + " is missing"
        : "%s is damaged: it has %d bytes instead of %d".formatted(show(file), size, file.bytes());
  }

  /// Returns a file's display name for messages.
  String show(DataFile file) {
    return store.show(DATA + "/" + file.name());
  }

  @Nullable BackupKey key() {
    return key;
  }

  /// Deletes a record file that no manifest references.
  public void remove(DataFile file) throws IOException {
    store.remove(DATA + "/" + file.name());
  }

  public boolean isEncrypted() {
    return key != null;
  }

  /// Deletes the record files, finished or not, that a manifest does not list.
  public void removeUnlisted(Manifest manifest) throws IOException {
    Set<String> listed = Set.copyOf(Lists.map(manifest.files(), file -> DATA + "/" + file.name()));
    for (String file : store.files()) {
      if (file.startsWith(DATA + "/") && isBackupFile(file) && !listed.contains(file)) {
        store.remove(file);
      }
    }
  }

  static boolean isBackupFile(String name) {
    return BACKUP_FILE.matcher(name).matches();
  }

  /// Returns the content of a manifest's file.
  public byte[] encode(Manifest manifest) throws IOException {
    byte[] bytes = JSON.writeValueAsBytes(manifest);
    return key == null
        ? bytes
        : JSON.writeValueAsBytes(
            new SealedManifest(
                Manifest.FORMAT,
                BackupKey.SCHEME,
                key.fingerprint(),
                key.encrypt(bytes, MANIFEST)));
  }

  /// Completes the backup by writing its manifest. All record files must have been written. May be
  /// repeated with the same bytes.
  ///
  /// @param manifest the result of {@link #encode}
  public void finish(byte[] manifest) throws IOException {
    String sum = sha256(manifest) + "  " + MANIFEST + "\n";
    createOnce(CHECKSUM, sum.getBytes(StandardCharsets.UTF_8));
    createOnce(MANIFEST, manifest);
  }

  private void createOnce(String name, byte[] bytes) throws IOException {
    try {
      store.create(name, bytes);
    } catch (FileAlreadyExistsException e) {
      if (store.size(name) < 0) {
        // An interrupted attempt has left its temporary file.
        store.write(name, bytes);
      } else if (!has(name, bytes)) {
        throw e;
      }
    }
  }

  /// Returns whether a file exists and has the given content.
  boolean has(String name, byte[] bytes) throws IOException {
    return store.size(name) == bytes.length && Arrays.equals(read(name, bytes.length), bytes);
  }

  /// Reads the manifest and checks it against its checksum.
  ///
  /// @throws BackupException if there is no finished backup, the manifest is damaged, or the key is
  ///   not the right one
  public Manifest manifest() throws IOException {
    long size = store.size(MANIFEST);
    if (size < 0) {
      throw new BackupException(
          store.place()
              + " holds no finished backup: it has no "
              + MANIFEST
              + (store.isEmpty() ? "" : "; perhaps the backup was interrupted"));
    }
    if (size > MANIFEST_BYTES_MAX) {
      throw damaged("is too large");
    }
    byte[] bytes = read(MANIFEST, size);
    long checksum = store.size(CHECKSUM);
    if (checksum < 0 || checksum > MANIFEST_BYTES_MAX) {
      throw damaged("is missing its checksum, " + CHECKSUM);
    }
    String sum = new String(read(CHECKSUM, checksum), StandardCharsets.ISO_8859_1);
    if (!sum.startsWith(sha256(bytes) + "  ")) {
      throw damaged("does not match its checksum");
    }
    try {
      boolean sealed = JSON.readTree(bytes).has("sealed");
      if (sealed) {
        bytes = unseal(JSON.readValue(bytes, SealedManifest.class));
      } else if (key != null) {
        throw new BackupException(
            store.place() + " is not encrypted; omit the key to use it anyway");
      }
      return JSON.readValue(bytes, Manifest.class);
    } catch (JacksonException e) {
      throw new BackupException(
          store.show(MANIFEST) + " is not one of this version: " + e.getOriginalMessage(), e);
    }
  }

  private byte[] read(String name, long size) throws IOException {
    try (InputStream in = store.read(name, size)) {
      return in.readAllBytes();
    }
  }

  private byte[] unseal(SealedManifest sealed) throws IOException {
    if (!sealed.encryption().equals(BackupKey.SCHEME)) {
      throw new BackupException(
          "%s is encrypted by %s, which this version does not know"
              .formatted(store.place(), sealed.encryption()));
    }
    if (key == null) {
      throw new BackupException(
          "%s is encrypted: name the file with the key %s (--encrypt-key-file)"
              .formatted(store.place(), sealed.key()));
    }
    if (!sealed.key().equals(key.fingerprint())) {
      throw new BackupException(
          "%s is encrypted with the key %s, and the one that was named is %s"
              .formatted(store.place(), sealed.key(), key.fingerprint()));
    }
    byte[] opened = key.decrypt(sealed.sealed(), MANIFEST);
    if (opened == null) {
      throw damaged("was changed after it was encrypted");
    }
    return opened;
  }

  private BackupException damaged(String how) {
    return new BackupException(
        store.show(MANIFEST) + " " + how + "; restore from another copy of the backup");
  }

  static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  private static String sha256(byte[] bytes) {
    return HexFormat.of().formatHex(sha256().digest(bytes));
  }
}
