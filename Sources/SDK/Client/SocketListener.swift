// Tells a node's own Unix socket from one that a tunnel or proxy, such as ssh or socat, forwards to a node elsewhere.

import Glibc
import Platform

public enum SocketListener {
  /// Whether the process that listens at `path` is `novation start` on this machine. False if that cannot be established,
  /// as for a node in another PID namespace.
  ///
  /// This catches a mistake. It is no defence against whoever controls the path.
  public static func isLocalNode(at path: String) -> Bool {
    guard let process: pid_t = process(listeningAt: path), process > 0,
      let line: [UInt8] = try? FileAccess.read("/proc/\(process)/cmdline", limit: 1 << 16)
    else { return false }
    return line.split(separator: 0).dropFirst().first?.elementsEqual("start".utf8) == true
  }

  private static func process(listeningAt path: String) -> pid_t? {
    guard let descriptor = UnixSocket.connect(to: path) else { return nil }
    defer { close(descriptor) }
    // The layout of `struct ucred`, which Glibc declares only for GNU sources.
    var peer: (process: pid_t, user: uid_t, group: gid_t) = (0, 0, 0)
    var size: socklen_t = socklen_t(MemoryLayout.size(ofValue: peer))
    guard getsockopt(descriptor, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 else { return nil }
    return peer.process
  }
}
