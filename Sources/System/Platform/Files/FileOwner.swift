// Keeps a command that runs as root from leaving files that a service cannot use.

import Glibc

/// What root creates in another user's directory belongs to that user.
///
/// For example, `sudo novation backup --into /var/lib/novation-backup` leaves a backup that the timer can read and remove.
/// Every call that creates a file or directory passes it here. For any other user than root, nothing happens.
///
/// The directory's owner may replace names in it at any time, so only descriptors change their owner, never paths.
public enum FileOwner {
  /// Gives a file that was just created at `path`, and is open as `descriptor`, to the owner of its directory.
  ///
  /// - Parameter replaced: the file whose place it will take. In a directory of root's, it keeps that one's owner and group.
  public static func adopt(_ descriptor: Int32, createdAt path: String, replacing replaced: String? = nil) {
    guard geteuid() == 0 else { return }
    let parent = open(FilePaths.directory(of: path), O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard parent >= 0 else { return }
    defer { close(parent) }
    var created = stat()
    guard let directory = unshared(parent), fstat(descriptor, &created) == 0,
      let named = entry(path, in: parent), named.st_dev == created.st_dev, named.st_ino == created.st_ino
    else { return }
    if directory.st_uid != 0 {
      fchown(descriptor, directory.st_uid, directory.st_gid)
    } else if let former = replaced.flatMap({ entry($0, in: parent) }), former.st_mode & S_IFMT == S_IFREG {
      fchown(descriptor, former.st_uid, former.st_gid)
    }
  }

  /// Gives a directory that was just created to the owner of the one above it.
  public static func adopt(directory path: String) {
    guard geteuid() == 0 else { return }
    let descriptor = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)
    guard descriptor >= 0 else { return }
    defer { close(descriptor) }
    let parent = openat(descriptor, "..", O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard parent >= 0 else { return }
    defer { close(parent) }
    // A directory with contents is not the new one.
    guard let above = unshared(parent), above.st_uid != 0, FileAccess.names(in: "/proc/self/fd/\(descriptor)").isEmpty
    else { return }
    fchown(descriptor, above.st_uid, above.st_gid)
  }

  /// Comes before a call that creates `path` if it is missing, such as LMDB's. Root creates it here, empty and with mode 0600.
  public static func prepare(_ path: String) {
    guard geteuid() == 0 else { return }
    let descriptor = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { return }
    adopt(descriptor, createdAt: path)
    close(descriptor)
  }

  /// Nil for a directory such as /tmp, where everybody writes and an owner means nothing.
  private static func unshared(_ directory: Int32) -> stat? {
    var status = stat()
    return fstat(directory, &status) == 0 && status.st_mode & S_IWOTH == 0 ? status : nil
  }

  private static func entry(_ path: String, in directory: Int32) -> stat? {
    var status = stat()
    return fstatat(directory, FilePaths.name(of: path), &status, AT_SYMLINK_NOFOLLOW) == 0 ? status : nil
  }
}
