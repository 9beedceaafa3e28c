package io.halcyon.backup.store;

import io.halcyon.core.file.DurableFiles;
import io.halcyon.core.file.StrictFiles;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.runtime.Randomness;
import java.io.FileOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A store in a file system directory. Each file is written under a temporary name, fsynced, and
/// then renamed.
final class DirectoryStore implements Store {
  private static final String DRAFT = ".tmp";

  /// Begins the names of the files by which routers recognize a destination's root. They belong to
  /// no backup.
  private static final String DESTINATION_MARKER = ".halcyon-destination";

  private final Path directory;
  private final Stores stores;

  DirectoryStore(Path directory, Stores stores) {
    this.directory = directory.toAbsolutePath().normalize();
    this.stores = stores;
  }

  @Override
  public String place() {
    return directory.toString();
  }

  @Override
  public long size(String name) throws IOException {
    return StrictFiles.attributes(directory.resolve(name))
        .filter(BasicFileAttributes::isRegularFile)
        .map(BasicFileAttributes::size)
        .orElse(-1L);
  }

  @Override
  public Instant modified(String name) throws IOException {
    return Files.getLastModifiedTime(directory.resolve(name)).toInstant();
  }

  @Override
  public SortedMap<String, Long> sizes() throws IOException {
    SortedMap<String, Long> sizes = new TreeMap<>();
    if (!StrictFiles.exists(directory)) {
      return sizes;
    }
    Path root = directory.toRealPath();
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            if (isMarker(file)) {
              return FileVisitResult.CONTINUE;
            }
            sizes.put(
                root.relativize(file).toString(),
                attributes.isSymbolicLink() ? StrictFiles.sizeOrZero(file) : attributes.size());
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException failed) throws IOException {
            // A running backup may rename and delete files concurrently.
            if (failed instanceof NoSuchFileException) {
              return FileVisitResult.CONTINUE;
            }
            throw failed;
          }
        });
    return sizes;
  }

  @Override
  public InputStream read(String name, long size) throws IOException {
    return Files.newInputStream(directory.resolve(name));
  }

  @Override
  public PendingFile create(String name) throws IOException {
    return open(name, true);
  }

  @Override
  public PendingFile write(String name) throws IOException {
    return open(name, false);
  }

  private PendingFile open(String name, boolean exclusive) throws IOException {
    Path file = directory.resolve(name);
    Path folder = parent(file);
    stores.requireMounted();
    DurableFiles.createDirectories(folder);
    // Two writers that replace a file must not truncate each other's draft.
    String writer = exclusive ? "" : ".%016x".formatted(Randomness.identity());
    Path draft = folder.resolve(file.getFileName() + writer + DRAFT);
    if (exclusive) {
      // The draft excludes other writers until it has become the file. A hard link could do that in
      // one step, but not every file system has them.
      Files.createFile(draft);
      if (StrictFiles.exists(file)) {
        Files.delete(draft);
        throw new FileAlreadyExistsException(
            file.toString(), null, "another writer has created it");
      }
    }
    return new TemporaryFile(file, draft);
  }

  private static Path parent(Path file) {
    Path parent = file.getParent();
    if (parent == null) {
      throw new IllegalArgumentException(file + " is in no directory");
    }
    return parent;
  }

  /// A file that has a temporary name until it is finished.
  private static final class TemporaryFile implements PendingFile {
    private final Path file;
    private final Path draft;
    private final FileOutputStream stream;
    private boolean finished;

    TemporaryFile(Path file, Path draft) throws IOException {
      this.file = file;
      this.draft = draft;
      this.stream = new FileOutputStream(draft.toFile());
    }

    @Override
    public OutputStream out() {
      return new FilterOutputStream(stream) {
        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
          out.write(bytes, offset, length);
        }

        @Override
        public void close() {
          // The enclosing TemporaryFile closes the stream.
        }
      };
    }

    @Override
    public void finish() throws IOException {
      stream.getChannel().force(true);
      stream.close();
      DurableFiles.move(draft, file);
      finished = true;
      // The folder may be new.
      DurableFiles.force(parent(parent(file)));
    }

    @Override
    public void close() throws IOException {
      stream.close();
      if (!finished) {
        Files.deleteIfExists(draft);
      }
    }
  }

  @Override
  public boolean isEmpty() throws IOException {
    return StrictFiles.list(directory).stream().allMatch(DirectoryStore::isMarker);
  }

  private static boolean isMarker(Path file) {
    return String.valueOf(file.getFileName()).startsWith(DESTINATION_MARKER);
  }

  @Override
  public void remove(String name) throws IOException {
    Files.deleteIfExists(directory.resolve(name));
  }

  @Override
  public void removeEmptyFolder(String name) throws IOException {
    Path folder = directory.resolve(name);
    // A symbolic link to an empty folder stays.
    if (StrictFiles.exists(folder)
        && Files.readAttributes(folder, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
            .isDirectory()
        && StrictFiles.list(folder).isEmpty()) {
      Files.deleteIfExists(folder);
    }
  }

  @Override
  public void delete(String first) throws IOException {
    remove(first);
    removeAll(directory);
  }

  private static void removeAll(Path root) throws IOException {
    if (!StrictFiles.exists(root)) {
      return;
    }
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            if (!isMarker(file)) {
              Files.delete(file);
            }
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path folder, @Nullable IOException failed)
              throws IOException {
            if (failed != null) {
              throw failed;
            }
            if (!Lists.any(StrictFiles.list(folder), DirectoryStore::isMarker)) {
              Files.delete(folder);
            }
            return FileVisitResult.CONTINUE;
          }
        });
  }

  @Override
  public List<Store> below() throws IOException {
    List<Store> found = new ArrayList<>();
    for (Path entry : StrictFiles.list(directory)) {
      // The root of an ext4 volume has this folder, which only root may read.
      if (!entry.endsWith("lost+found") && StrictFiles.isDirectory(entry)) {
        found.add(new DirectoryStore(entry, stores));
      }
    }
    return found;
  }

  @Override
  public String locate(Store other) {
    return other instanceof DirectoryStore there
        ? directory.relativize(there.directory).toString()
        : other.place();
  }

  @Override
  public Store at(String location) {
    return stores.at(
        Stores.isBucket(location) || location.startsWith("/")
            ? location
            : directory + "/" + location);
  }
}
