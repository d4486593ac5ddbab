// PROOF-3: a node loads a second state only where it has the memory for it.

import Node
import Testing

struct SpareMemoryTests {
  private static let service: String = "/sys/fs/cgroup/system.slice/novation.service"

  /// For a service that uses 1,024,000 bytes.
  private func allows(_ more: [String: String], installed: Int? = nil) -> Bool {
    var files: [String: String] = more
    files["/proc/self/status"] = "Name:\tx\nRssAnon:\t    1000 kB\n"
    files["/proc/self/cgroup"] = "0::/system.slice/novation.service\n"
    let known: [String: String] = files
    return SpareMemory(read: { known[$0] }).allowsDoubling(installed: installed)
  }

  @Test func theMachinesMemoryLimitsIt() {
    #expect(allows([:]))
    #expect(allows(["/proc/meminfo": "MemAvailable:    1000 kB\n"]))
    #expect(!allows(["/proc/meminfo": "MemAvailable:     999 kB\n"]))
    #expect(allows([:], installed: 2_048_000) && !allows([:], installed: 2_047_999))
  }

  @Test func theLimitOfAnyGroupAboveTheProcessBindsIt() {
    let limit: String = Self.service + "/memory.max"
    let usage: String = Self.service + "/memory.stat"
    #expect(allows([limit: "max\n"]))
    #expect(allows([limit: "2048000\n", usage: "anon 1024000\nfile 1000000\n"]))
    #expect(!allows([limit: "2048000\n", usage: "anon 1024001\nfile 0\n"]))
    #expect(!allows(["/sys/fs/cgroup/system.slice/memory.high": "2000000\n"]))
  }

  @Test func aContainersLimitBindsItInTheFirstVersion() {
    let limit: String = "/sys/fs/cgroup/memory/memory.limit_in_bytes"
    #expect(allows([limit: "9223372036854771712\n"]) && !allows([limit: "2000000\n"]))
  }
}
