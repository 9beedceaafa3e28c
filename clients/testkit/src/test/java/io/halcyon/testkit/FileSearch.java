package io.halcyon.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;

/// Searches all files under a directory for a marker, as someone with the disk could.
///
/// In RocksDB tables it also decompresses the LZ4 blocks and rebuilds prefix-compressed keys.
/// RocksDB's own reader would hide tombstones and overwritten records. Blocks are found by trying
/// every offset, so damaged and unfinished tables are searched too.
public final class FileSearch {
  /// The first byte after a compressed block.
  private static final byte LZ4_TYPE = 4;

  private static final int BLOCK_BYTES_MAX = 4 << 20;

  /// Every key ends with its sequence number and type.
  private static final int KEY_BYTES_MIN = 8;

  /// The markers that have yet to be found, each with the hexadecimal form of RocksDB's log.
  private final Map<String, String> wanted = new HashMap<>();

  private final byte[] block = new byte[BLOCK_BYTES_MAX];

  private FileSearch() {}

  /// Prints the files under the first argument that contain the second.
  public static void main(String[] arguments) {
    filesContaining(Path.of(arguments[0]), arguments[1]).forEach(System.out::println);
  }

  public static List<Path> filesContaining(Path directory, String marker) {
    return filesContaining(directory, marker.getBytes(StandardCharsets.UTF_8));
  }

  /// Returns the files that contain a marker. Nodes may be running: the search starts again if a
  /// file goes, because its content may have moved.
  public static List<Path> filesContaining(Path directory, byte[] marker) {
    var search = new FileSearch();
    return filter(directory, file -> search.want(marker).isIn(file));
  }

  /// Returns those of some ASCII markers that no file contains, in one pass.
  public static Set<String> missing(Path directory, List<String> markers) {
    var search = new FileSearch();
    markers.forEach(marker -> search.want(marker.getBytes(StandardCharsets.US_ASCII)));
    var _ = filter(directory, search::isIn);
    return search.wanted.keySet();
  }

  private FileSearch want(byte[] marker) {
    wanted.put(text(marker, 0, marker.length), HexFormat.of().withUpperCase().formatHex(marker));
    return this;
  }

  private static List<Path> filter(Path directory, Predicate<Path> found) {
    while (true) {
      try (Stream<Path> files = Files.walk(directory)) {
        return files.filter(FileSearch::isData).filter(found).sorted().toList();
      } catch (UncheckedIOException e) {
        if (!(e.getCause() instanceof NoSuchFileException)) {
          throw e;
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /// Reading a lock file would release this process's lock on it.
  private static boolean isData(Path file) {
    return !Files.isDirectory(file) && !file.endsWith("LOCK") && !file.endsWith("in_use.lock");
  }

  private boolean isIn(Path file) {
    try {
      byte[] raw = Files.readAllBytes(file);
      return file.toString().endsWith(".sst")
          ? isInRecords(raw, raw.length) || isInBlocks(raw)
          : matches(text(raw, 0, raw.length));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// A compressed block is `uncompressed length | LZ4 | type (1) | checksum (4)`.
  private boolean isInBlocks(byte[] table) {
    ByteBuffer in = ByteBuffer.wrap(table);
    for (int start = 0; start < table.length; start++) {
      int length = varint(in.position(start));
      if (length > KEY_BYTES_MIN
          && startsWithZeroLiteral(table, in.position())
          && decompress(table, in.position(), length)
          && isInRecords(block, length)) {
        return true;
      }
    }
    return false;
  }

  /// A block's first key shares no bytes, which rules out most offsets cheaply.
  private static boolean startsWithZeroLiteral(byte[] table, int token) {
    int literals = token < table.length ? (table[token] & 0xFF) >>> 4 : 0;
    int first = token + 1;
    for (boolean more = literals == 15; more && first < table.length; first++) {
      more = table[first] == -1;
    }
    return literals > 0 && first < table.length && table[first] == 0;
  }

  private boolean decompress(byte[] table, int from, int length) {
    try {
      int end =
          from
              + LZ4Factory.safeInstance()
                  .fastDecompressor()
                  .decompress(table, from, block, 0, length);
      return end < table.length && table[end] == LZ4_TYPE;
    } catch (LZ4Exception | IndexOutOfBoundsException _) {
      return false; // no block starts here
    }
  }

  private boolean isInRecords(byte[] bytes, int length) {
    ByteBuffer in = ByteBuffer.wrap(bytes, 0, length);
    return matches(text(bytes, 0, length))
        || IntStream.range(0, length)
            .anyMatch(start -> bytes[start] == 0 && isInKeys(in.position(start)));
  }

  /// Reads records, `shared | unshared | value length | rest of key | value`, up to the next whole
  /// key.
  private boolean isInKeys(ByteBuffer in) {
    String key = "";
    do {
      int shared = varint(in);
      int unshared = varint(in);
      int value = varint(in);
      if ((shared | unshared | value) < 0
          || shared > key.length()
          || (shared == 0 && !key.isEmpty())
          || shared + unshared < KEY_BYTES_MIN
          || unshared > 0xFFFF
          || unshared + value > in.remaining()) {
        return false;
      }
      key = key.substring(0, shared) + text(in.array(), in.arrayOffset() + in.position(), unshared);
      in.position(in.position() + unshared + value);
    } while (!matches(key));
    return true;
  }

  /// Returns -1 if there is no plausible length.
  private static int varint(ByteBuffer in) {
    int value = 0;
    for (int shift = 0; shift < 28 && in.hasRemaining(); shift += 7) {
      byte next = in.get();
      value |= (next & 0x7F) << shift;
      if (next >= 0) {
        return value <= BLOCK_BYTES_MAX ? value : -1;
      }
    }
    return -1;
  }

  /// Returns whether all markers have been found by now.
  private boolean matches(String content) {
    wanted
        .entrySet()
        .removeIf(forms -> content.contains(forms.getKey()) || content.contains(forms.getValue()));
    return wanted.isEmpty();
  }

  private static String text(byte[] bytes, int offset, int length) {
    return new String(bytes, offset, length, StandardCharsets.ISO_8859_1);
  }
}
