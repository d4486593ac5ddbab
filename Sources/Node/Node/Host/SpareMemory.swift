// How much more memory this process can take, which may be far less than the machine has available.

import Glibc
import Platform

/// Takes the least of what the machine has available, and of what the limits of the process's control groups leave. Only anonymous
/// memory counts as used, since the kernel gives up cached pages of the ledger before it kills a process.
package struct SpareMemory {
  private static let groups: String = "/sys/fs/cgroup"

  /// The contents of a file; nil where it cannot be read.
  private let read: (String) -> String?

  package init(read: @escaping (String) -> String?) { self.read = read }

  /// Whether this process could double its memory now.
  package static func allowsDoubling() -> Bool {
    let system: SpareMemory = SpareMemory { path in
      (try? FileAccess.read(path, limit: 64 << 10)).map { String(decoding: $0, as: UTF8.self) }
    }
    let pages: Int = sysconf(Int32(_SC_PHYS_PAGES))
    let pageBytes: Int = sysconf(Int32(_SC_PAGESIZE))
    return system.allowsDoubling(installed: pages > 0 && pageBytes > 0 ? pages &* pageBytes : nil)
  }

  /// True if the kernel does not say. `installed` is the machine's memory in bytes, which has to do where the service's sandbox
  /// hides /proc/meminfo.
  package func allowsDoubling(installed: Int?) -> Bool {
    guard let kibibytes = number(after: "RssAnon:", in: "/proc/self/status") else { return true }
    let own: Int = kibibytes &* 1_024
    if let available = number(after: "MemAvailable:", in: "/proc/meminfo"), available < kibibytes { return false }
    if let installed, installed - own < own { return false }
    return spareInGroups(own: own).allSatisfy { $0 >= own }
  }

  /// In bytes, for each limit. That of any group above the process's own binds it too. Of the first version of control groups, only
  /// the root is read, which is where a container sees its own limit.
  private func spareInGroups(own: Int) -> [Int] {
    var spare: [Int] = []
    let names: [Substring] = line(after: "0::", in: "/proc/self/cgroup")?.split(separator: "/") ?? []
    for depth in 0...names.count {
      let folder: String = names.prefix(depth).reduce(Self.groups) { $0 + "/" + $1 }
      let used: Int = number(after: "anon ", in: folder + "/memory.stat") ?? own
      for file in ["/memory.max", "/memory.high"] {
        if let limit = number(after: "", in: folder + file) { spare.append(limit - used) }
      }
    }
    if let limit = number(after: "", in: Self.groups + "/memory/memory.limit_in_bytes") {
      let used: Int = number(after: "total_rss ", in: Self.groups + "/memory/memory.stat") ?? own
      spare.append(limit - used)
    }
    return spare
  }

  /// Never negative. Nil for `max`, which means no limit.
  private func number(after label: String, in path: String) -> Int? {
    guard let word = line(after: label, in: path)?.split(whereSeparator: { $0.isWhitespace }).first,
      let value = Int(word), value >= 0
    else { return nil }
    return value
  }

  private func line(after label: String, in path: String) -> Substring? {
    read(path)?.split(separator: "\n").first { $0.hasPrefix(label) }?.dropFirst(label.count)
  }
}
