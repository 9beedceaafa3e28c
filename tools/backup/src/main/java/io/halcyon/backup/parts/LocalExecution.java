package io.halcyon.backup.parts;

import io.halcyon.backup.Tasks;
import io.halcyon.backup.Watcher;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.DataFile;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Runs all parts in this process, a few at a time, and keeps their state in memory.
public final class LocalExecution<C> implements Execution<C> {
  /// How many steps run at a time.
  public static final int STEPS = 4;

  private final C cluster;
  private final BackupDirectory root;
  private final Watcher watcher;
  private final Map<String, Object> decisions = new HashMap<>();
  private final Queue<DataFile> files = new ConcurrentLinkedQueue<>();
  private final AtomicLong records = new AtomicLong();

  public LocalExecution(C cluster, BackupDirectory root, Watcher watcher) {
    this.cluster = cluster;
    this.root = root;
    this.watcher = watcher;
  }

  @Override
  public C cluster() {
    return cluster;
  }

  @Override
  public BackupDirectory root() {
    return root;
  }

  @Override
  public <T> @Nullable T recall(String name, Class<T> type) {
    return type.cast(decisions.get(name));
  }

  @Override
  public void remember(String name, Object value) {
    decisions.put(name, value);
  }

  @Override
  public void run(Task<? super C> task, List<? extends Part> parts, long recordsExpected)
      throws IOException, InterruptedException {
    Task.Work<? super C> work = task.open(root);
    AtomicLong read = new AtomicLong();
    Pace pace =
        (count, _) -> {
          read.addAndGet(count);
          if (Thread.interrupted()) {
            throw new InterruptedException();
          }
        };
    Tasks.<Part>drain(
        parts,
        STEPS,
        part -> finished(work.step(part, cluster, pace)),
        () -> watcher.at(read.get(), recordsExpected == 0 ? -1 : (double) read.get() / recordsExpected));
  }

  private List<? extends Part> finished(Task.Step step) {
    DataFile file = step.file();
    if (file != null) {
      files.add(file);
    }
    records.addAndGet(step.records());
    return step.rest();
  }

  @Override
  public List<DataFile> files() {
    return List.copyOf(files);
  }

  @Override
  public long records() {
    return records.get();
  }

  @Override
  public boolean isResumable() {
    return false;
  }

  /// No part outlasts {@link #run}.
  @Override
  public void stopParts() {}

  @Override
  public int processes() {
    return 1;
  }

  /// A command never pauses, and each page that it reads protects its timestamp.
  @Override
  public void protect(long timestamp) {}

  @Override
  public void reset() {
    decisions.clear();
    files.clear();
    records.set(0);
  }
}
