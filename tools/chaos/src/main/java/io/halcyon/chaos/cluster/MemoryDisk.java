package io.halcyon.chaos.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/// A tmpfs disk. It is filled by shrinking it to its used size, which needs no writes.
final class MemoryDisk implements Disk {
  private static final int ATTEMPTS = 10;

  private final Path directory;

  MemoryDisk(String name, Path directory) {
    this.directory = directory;
    Shell.system("mount", "-t", "tmpfs", "-o", "size=" + BYTES, name, directory.toString());
  }

  @Override
  public void fill() {
    for (int i = 1; ; i++) {
      try {
        resize(used());
        return;
      } catch (IllegalStateException e) {
        // The node has written more since the usage was read.
        if (i == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private long used() {
    try {
      FileStore store = Files.getFileStore(directory);
      return store.getTotalSpace() - store.getUnallocatedSpace();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void free() {
    resize(BYTES);
  }

  private void resize(long bytes) {
    Shell.system("mount", "-o", "remount,size=" + bytes, directory.toString());
  }

  @Override
  public void cutPower() {}

  @Override
  public void remove() {
    Shell.system("umount", "--lazy", directory.toString());
  }
}
