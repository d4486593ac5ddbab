// How many processors this process can keep busy, which may be far fewer than the machine has.

import Glibc
package import Platform

/// Counts the processors of the affinity mask, and no more than the quotas of the process's control groups pay for.
/// For example, a container with `cpu.max` at `250000 100000` has two, however large its host is.
package struct UsableProcessors {
  /// Replaces the count, for an operator who knows better and for tests.
  package static let variable: String = "NOVATION_PROCESSORS"
  private static let groups: String = "/sys/fs/cgroup"

  /// The contents of a file; nil where it cannot be read.
  private let read: (String) -> String?

  package init(read: @escaping (String) -> String?) { self.read = read }

  /// Of this process, now.
  package static func current() throws(NodeError) -> Int {
    let system = UsableProcessors { path in
      (try? FileAccess.read(path, limit: 64 << 10)).map { String(decoding: $0, as: UTF8.self) }
    }
    return try system.count(
      online: sysconf(Int32(_SC_NPROCESSORS_ONLN)), named: getenv(variable).map { String(cString: $0) })
  }

  /// At least one. `named` is the value of `variable`.
  package func count(online: Int, named: String?) throws(NodeError) -> Int {
    guard let named, !named.isEmpty else { return max(1, ([affinity] + quotas).compactMap(\.self).reduce(online, min)) }
    guard let count = Int(named), count > 0 else {
      throw NodeError("\(Self.variable) must be a number of processors, such as 4, but is \"\(named.prefix(40))\"")
    }
    return count
  }

  private var affinity: Int? {
    line(after: "Cpus_allowed:", in: "/proc/self/status")?.reduce(0) { $0 + ($1.hexDigitValue?.nonzeroBitCount ?? 0) }
  }

  /// A quota of any group above the process's own binds it too. Of the first version of control groups, only the root
  /// is read, which is where a container sees its own limit.
  private var quotas: [Int?] {
    let names: [Substring] = line(after: "0::", in: "/proc/self/cgroup")?.split(separator: "/") ?? []
    let unified: [Int?] = (0...names.count).map { depth in
      let folder: String = names.prefix(depth).reduce(Self.groups) { $0 + "/" + $1 }
      return quota(in: [folder + "/cpu.max"])
    }
    return unified + [quota(in: ["cpu.cfs_quota_us", "cpu.cfs_period_us"].map { Self.groups + "/cpu/" + $0 })]
  }

  /// The files hold an allowance of time and its period. Nil for `max` or -1, which mean no limit.
  private func quota(in paths: [String]) -> Int? {
    let numbers: [Int] = paths.compactMap(read).flatMap { $0.split(whereSeparator: \.isWhitespace) }.compactMap {
      Int($0)
    }
    guard numbers.count == 2, numbers[0] > 0, numbers[1] > 0 else { return nil }
    return numbers[0] / numbers[1]
  }

  private func line(after label: String, in path: String) -> Substring? {
    read(path)?.split(separator: "\n").first { $0.hasPrefix(label) }?.dropFirst(label.count)
  }
}
