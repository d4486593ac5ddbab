// Starting and stopping the processes of a local network.

import CLinux
import Glibc
import Platform

/// Failures carry the sentence for the operator.
package struct ChildProcessError: Error, CustomStringConvertible {
  package var description: String
}

package enum ChildProcess {
  /// POSIX_SPAWN_SETSID of spawn.h, which is a GNU extension that the module of the C library does not show.
  private static let newSession: Int16 = 0x80

  /// Starts a program in a session of its own, so that closing the terminal does not end it. Standard input is
  /// /dev/null; both outputs are appended to `log`. Nothing else that is open here is handed on: whoever waits for the end
  /// of a pipe must not wait for the node.
  package static func start(_ program: String, _ arguments: [String], log: String) throws(ChildProcessError) -> Int32 {
    var actions = posix_spawn_file_actions_t()
    posix_spawn_file_actions_init(&actions)
    defer { posix_spawn_file_actions_destroy(&actions) }
    posix_spawn_file_actions_addopen(&actions, 0, "/dev/null", O_RDONLY, 0)
    posix_spawn_file_actions_addopen(&actions, 1, log, O_WRONLY | O_CREAT | O_APPEND, 0o600)
    posix_spawn_file_actions_adddup2(&actions, 1, 2)
    var attributes = posix_spawnattr_t()
    posix_spawnattr_init(&attributes)
    defer { posix_spawnattr_destroy(&attributes) }
    // The calling thread may block signals, and a child that inherited its mask would not see SIGTERM.
    var unblocked: sigset_t = sigset_t()
    sigemptyset(&unblocked)
    posix_spawnattr_setsigmask(&attributes, &unblocked)
    posix_spawnattr_setflags(&attributes, newSession | Int16(POSIX_SPAWN_SETSIGMASK))
    var argv: [UnsafeMutablePointer<CChar>?] = ([program] + arguments).map { strdup($0) }
    argv.append(nil)
    defer { for pointer in argv { free(pointer) } }
    var pid: pid_t = 0
    _ = linux_close_on_exec(3)
    let status = posix_spawn(&pid, program, &actions, &attributes, argv, environ)
    guard status == 0 else {
      throw ChildProcessError(description: "cannot start \(program): \(String(cString: strerror(status)))")
    }
    return pid
  }

  /// Whether a process exists and is no zombie of ours.
  package static func isRunning(_ pid: Int32) -> Bool {
    guard pid > 1 else { return false }
    var status: Int32 = 0
    if waitpid(pid, &status, WNOHANG) == pid { return false }
    guard kill(pid, 0) == 0 || errno == EPERM else { return false }
    return !isZombie(pid)
  }

  /// Whether a process that runs was started with this argument: a process id alone may have passed to another program.
  static func isRunning(_ pid: pid_t, argument: String) -> Bool {
    // The command line is empty during an exec, which can still be under way when `posix_spawn` returns.
    for _ in 0..<400 {
      guard isRunning(pid), let bytes = try? FileAccess.read("/proc/\(pid)/cmdline", limit: 1 << 20) else { break }
      if !bytes.isEmpty { return bytes.split(separator: 0).contains { $0.elementsEqual(argument.utf8) } }
      usleep(5_000)
    }
    return false
  }

  private static func isZombie(_ pid: pid_t) -> Bool {
    guard let bytes = try? FileAccess.read("/proc/\(pid)/stat", limit: 4096),
      let close = bytes.lastIndex(of: 0x29), close + 2 < bytes.count
    else { return false }
    // The main thread is also a zombie while another thread calls exec, as a node does after state sync.
    let threads: ArraySlice<UInt8>? = bytes[(close + 2)...].split(separator: 0x20).dropFirst(17).first
    return bytes[close + 2] == 0x5a && threads?.elementsEqual("1".utf8) != false
  }

  /// Path of this program's own file.
  package static func ownProgram() -> String {
    var buffer = [CChar](repeating: 0, count: 4096)
    let count = readlink("/proc/self/exe", &buffer, buffer.count - 1)
    guard count > 0 else { return CommandLine.arguments.first ?? "novation" }
    return String(decoding: buffer[..<count].map { UInt8(bitPattern: $0) }, as: UTF8.self)
  }

  /// Reserves a free TCP port of the loopback interface until this process ends. The socket stays bound without listening,
  /// so a node can listen on the port, but the kernel assigns it to nobody else before the node starts.
  static func reservePort() -> UInt16? {
    let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    guard descriptor >= 0 else { return nil }
    var enabled: Int32 = 1
    setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &enabled, socklen_t(MemoryLayout<Int32>.size))
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_addr.s_addr = in_addr_t(0x7f00_0001).bigEndian
    var length = socklen_t(MemoryLayout<sockaddr_in>.size)
    let bound = withUnsafePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { bind(descriptor, $0, length) }
    }
    let named = withUnsafeMutablePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { getsockname(descriptor, $0, &length) }
    }
    guard bound == 0, named == 0 else {
      close(descriptor)
      return nil
    }
    return UInt16(bigEndian: address.sin_port)
  }
}
