package io.halcyon.chaos.cluster;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;

/// A real file system in an image file beside its mount point.
///
/// A power cut is simulated as in the kernel's own tests (fstests): the file system is shut down
/// without flushing, and recovers at the next mount. Data already submitted to the device survives,
/// so lost device caches and torn writes are not modelled. If the kernel cannot shut the file
/// system down, which is common for btrfs, a copy of the mounted image replaces the image.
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

  /// Allocates space without writing it, in successively smaller pieces.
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
    // Without the sync, the ballast file could reappear after a power cut.
    Shell.system("sync", directory.toString());
  }

  @Override
  public void cutPower() {
    try {
      if (!shutDown()) {
        replaceImageByCopy();
      }
      Shell.system("umount", directory.toString());
      // Servers in namespaces have copies of every mount, which only deleting the directory
      // removes.
      Files.delete(directory);
      Files.createDirectory(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    mount();
  }

  /// Returns false if the kernel cannot shut down this file system.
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

  /// The unmount then flushes to the unlinked original. A copy is valid only if no background write
  /// began during it.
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
