// What keeps secrets out of core dumps, and text out of files that it does not belong to; and gives the process the
// descriptors that it may have.

import CLinux
import Glibc

public enum Hardening {
  /// No core dump of this process, and no debugger of another one of the same user: its memory holds keys. The limit alone
  /// would not do: the kernel ignores a limit of 0 where it pipes dumps to a program.
  public static func apply() {
    // Where standard output or error is closed, the next file that is opened would get its number, and what is printed: a
    // ledger, for instance. Each `open` takes the lowest number.
    for descriptor in STDIN_FILENO...STDERR_FILENO where fcntl(descriptor, F_GETFD) < 0 {
      _ = open("/dev/null", O_RDWR)
    }
    NameServiceSwitch.useBuiltInSources()
    // A mask that takes the owner's own rights away would lock this process out of the files that it creates.
    umask(umask(0o077) & 0o077)
    var none = rlimit(rlim_cur: 0, rlim_max: 0)
    setrlimit(__rlimit_resource_t(RLIMIT_CORE.rawValue), &none)
    _ = linux_set_dumpable(0)
    // The usual 1,024 are for programs that call select(2).
    if var files = openFiles, files.rlim_cur < files.rlim_max {
      files.rlim_cur = files.rlim_max
      setrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &files)
    }
  }

  /// Descriptors that this process may have open; nil where the system does not tell.
  public static var descriptors: Int? { openFiles.map { Int(clamping: $0.rlim_cur) } }

  private static var openFiles: rlimit? {
    var limit = rlimit()
    return getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit) == 0 ? limit : nil
  }
}
