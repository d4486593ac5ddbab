// Finds files in a service's directory that belong to another user, as `sudo cp` leaves them. Changes nothing.

import Glibc

extension PathProblem {
  /// No service keeps its files deeper than this.
  private static let depthMax: Int = 4

  /// Those of `names` in `directory` that are, or contain, another user's file that the service cannot use.
  ///
  /// The service's user is that of this process. For root it is the directory's owner, so `sudo` finds the same problems.
  public static func foreignFiles(named names: [String], in directory: String) -> [PathProblem] {
    FileAccess.asOwner(of: directory) {
      guard geteuid() != 0 else { return [] }
      return names.compactMap { name in
        let top = directory + "/" + name
        guard var problem = firstForeign(at: top, depth: 0) else { return nil }
        let isDirectory = find(at: top, type: .directory) == nil
        problem.remedy = "if running with sudo caused this, " + chownAdvice(top, recursive: isDirectory)
        return problem
      }
    }
  }

  private static func firstForeign(at path: String, depth: Int) -> PathProblem? {
    var status = stat()
    guard lstat(path, &status) == 0, status.st_mode & S_IFMT != S_IFLNK else { return nil }
    let isDirectory = status.st_mode & S_IFMT == S_IFDIR
    if status.st_uid != geteuid(), let problem = find(at: path, access: R_OK | W_OK | (isDirectory ? X_OK : 0)),
      problem.kind == .foreign, problem.culprit == path
    {
      return problem
    }
    guard isDirectory, depth < depthMax else { return nil }
    // The root of a file system has a lost+found, which is rightly root's.
    for name in FileAccess.names(in: path) where name != "lost+found" {
      if let problem = firstForeign(at: path + "/" + name, depth: depth + 1) { return problem }
    }
    return nil
  }
}
