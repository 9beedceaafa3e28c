package io.halcyon.chaos.cluster;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;

/// A real file system in a file beside the directory where it is mounted.
///
/// It loses its power as in the kernel's own tests (fstests): it is told to shut down without
/// writing anything, and recovers when it is mounted again. What it has handed to the device stays,
/// so no cache of a device is lost, and no write is torn. Where the kernel cannot shut the file
/// system down, as many cannot btrfs, a copy of the mounted image takes the image's place.
final class ImageDisk implements Disk {
  private static final String BALLAST = "ballast";
  private static final long BLOCK_BYTES = 4096;
  private static final int COPIES_MAX = 10;

  private final FileSystem type;
  private final Path image;
  private final Path directory;

  ImageDisk(FileSystem type, String name, Path directory) {
    this.type = type;
    this.directory = directory;
    this.image = directory.resolveSibling(directory.getFileName() + "." + name);
    try (var file = new RandomAccessFile(image.toFile(), "rw")) {
      file.setLength(BYTES);
      Shell.system("mkfs." + type.title(), "-q", image.toString());
      mount();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (IllegalStateException e) {
      delete(image);
      throw e;
    }
  }

  private void mount() {
    Shell.system("mount", "-t", type.title(), "-o", "loop", image.toString(), directory.toString());
  }

  /// Space is taken without being written, in ever smaller pieces.
  @Override
  public void fill() {
    Path ballast = directory.resolve(BALLAST);
    long piece = Long.highestOneBit(directory.toFile().getFreeSpace());
    while (piece >= BLOCK_BYTES) {
      if (!grow(ballast, piece)) {
        piece /= 2;
      }
    }
  }

  private static boolean grow(Path file, long bytes) {
    String end = Long.toString(file.toFile().length());
    try {
      Shell.system("fallocate", "-o", end, "-l", Long.toString(bytes), file.toString());
      return true;
    } catch (IllegalStateException e) {
      if (String.valueOf(e.getMessage()).contains("No space left")) {
        return false;
      }
      throw e;
    }
  }

  @Override
  public void free() {
    delete(directory.resolve(BALLAST));
    // Or the ballast could be back after a cut of the power.
    Shell.system("sync", directory.toString());
  }

  @Override
  public void cutPower() {
    try {
      if (!shutDown()) {
        replaceImageByCopy();
      }
      Shell.system("umount", directory.toString());
      // Servers in namespaces have copies of every mount, which end with the directory only.
      Files.delete(directory);
      Files.createDirectory(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    mount();
  }

  /// Returns false if the kernel cannot do it for this file system.
  private boolean shutDown() {
    try {
      Shell.system("xfs_io", "-x", "-c", "shutdown", directory.toString());
      return true;
    } catch (IllegalStateException e) {
      if (String.valueOf(e.getMessage()).contains("Inappropriate ioctl")) {
        return false;
      }
      throw e;
    }
  }

  /// What the unmount flushes then goes to the unlinked original. A copy counts only if no
  /// background write began meanwhile.
  private void replaceImageByCopy() throws IOException {
    Path copy = image.resolveSibling(image.getFileName() + ".copy");
    try {
      for (int i = 0; i < COPIES_MAX; i++) {
        FileTime written = Files.getLastModifiedTime(image);
        Shell.system("cp", "--sparse=always", image.toString(), copy.toString());
        if (Files.getLastModifiedTime(image).equals(written)) {
          Files.move(copy, image, StandardCopyOption.ATOMIC_MOVE);
          return;
        }
      }
      throw new IllegalStateException(image + " changed during each of " + COPIES_MAX + " copies");
    } finally {
      delete(copy);
    }
  }

  @Override
  public void remove() {
    Shell.system("umount", "--lazy", directory.toString());
    delete(image);
  }

  private static void delete(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
