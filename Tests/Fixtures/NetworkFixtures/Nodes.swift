// Finds the nodes that a test's scripts have started.

import Foundation
import Glibc

enum Nodes {
  /// Live processes whose `--config` argument begins with `prefix`.
  static func processes(below prefix: String) -> [pid_t] {
    let wanted: Data = Data("--config\0\(prefix)".utf8)
    let names: [String] = (try? FileManager.default.contentsOfDirectory(atPath: "/proc")) ?? []
    return names.compactMap { pid_t($0) }.filter { pid in
      FileManager.default.contents(atPath: "/proc/\(pid)/cmdline")?.range(of: wanted) != nil && Devnet.isAlive(pid)
    }
  }
}
