package io.halcyon.backup.format;

import java.util.regex.Pattern;

/// What the manifest says of one file of records.
///
/// @param name of the file, beside the manifest's `data` directory
/// @param shard that the records came from
/// @param bytes size of the file
/// @param recordBytes size of its records before they were compressed
/// @param records in it, deletions included
/// @param deletions among the records
/// @param firstKey stored key of the first record
/// @param lastKey stored key of the last record
/// @param sha256 of the whole file, in hexadecimal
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
    // The manifest is not trusted: a name must not lead out of its directory.
    if (!NAME.matcher(name).matches() || !SHA256.matcher(sha256).matches()) {
      throw new IllegalArgumentException("malformed entry of a file: " + name);
    }
    if (bytes < 0 || recordBytes < 0 || records < 0 || deletions < 0 || deletions > records) {
      throw new IllegalArgumentException("malformed numbers of a file: " + name);
    }
  }
}
