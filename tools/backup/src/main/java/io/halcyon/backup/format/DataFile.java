package io.halcyon.backup.format;

import java.util.regex.Pattern;

/// The manifest entry of one record file.
///
/// @param name the file name within the backup's `data` directory
/// @param shard the shard that exported the records
/// @param bytes the size of the file
/// @param recordBytes the uncompressed size of the records
/// @param records the number of records, including deletions
/// @param deletions the number of deletions
/// @param firstKey the stored key of the first record
/// @param lastKey the stored key of the last record
/// @param sha256 the hash of the whole file, in hexadecimal
public record DataFile(
    String name,
    int shard,
    long bytes,
    long recordBytes,
    long records,
    long deletions,
    byte[] firstKey,
    byte[] lastKey,
    String sha256) {
  private static final Pattern NAME = Pattern.compile("[a-z0-9-]{1,100}\\.records");
  private static final Pattern SHA256 = Pattern.compile("[0-9a-f]{64}");

  public DataFile {
    // The manifest is untrusted, so reject names that allow path traversal.
    if (!NAME.matcher(name).matches() || !SHA256.matcher(sha256).matches()) {
      throw new IllegalArgumentException("malformed entry of a file: " + name);
    }
    if (bytes < 0 || recordBytes < 0 || records < 0 || deletions < 0 || deletions > records) {
      throw new IllegalArgumentException("malformed numbers of a file: " + name);
    }
  }
}
