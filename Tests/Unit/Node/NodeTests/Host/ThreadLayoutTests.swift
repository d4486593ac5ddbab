// A node spreads its work over threads only where it may use the processors for them.

import Node
import Platform
import Testing

struct ThreadLayoutTests {
  private func count(_ files: [String: String], named: String? = nil) throws -> Int {
    try UsableProcessors { files[$0] }.count(online: 64, named: named)
  }

  @Test func theAffinityMaskLimitsTheProcessors() throws {
    #expect(try count([:]) == 64)
    #expect(try count(["/proc/self/status": "Name:\tx\nCpus_allowed:\t01,0000000c\nCpus_allowed_list:\t2-3,32\n"]) == 3)
  }

  @Test(arguments: [("max 100000\n", 6), ("250000 100000\n", 2), ("5000 100000\n", 1), ("1 0\n", 6), ("", 6)])
  func theTightestQuotaAboveTheProcessLimitsThem(ownQuota: String, expected: Int) throws {
    let files = [
      "/proc/self/cgroup": "0::/system.slice/novation.service\n",
      "/sys/fs/cgroup/system.slice/cpu.max": "600000 100000\n",
      "/sys/fs/cgroup/system.slice/novation.service/cpu.max": ownQuota,
    ]
    #expect(try count(files) == expected)
  }

  @Test func aContainersQuotaLimitsThemInBothVersions() throws {
    #expect(try count(["/proc/self/cgroup": "0::/\n", "/sys/fs/cgroup/cpu.max": "300000 100000\n"]) == 3)
    let (quota, period) = ("/sys/fs/cgroup/cpu/cpu.cfs_quota_us", "/sys/fs/cgroup/cpu/cpu.cfs_period_us")
    #expect(try count([quota: "200000\n", period: "100000\n"]) == 2)
    #expect(try count([quota: "-1\n", period: "100000\n"]) == 64)
  }

  @Test func theOperatorsNumberReplacesTheCount() throws {
    let files = ["/proc/self/status": "Cpus_allowed:\t3\n"]
    #expect(try count(files, named: "8") == 8)
    #expect(try count(files, named: "") == 2)
    for named in ["0", "-1", "many"] { #expect(throws: NodeError.self) { try count(files, named: named) } }
  }

  @Test func fourProcessorsAreEnoughToSpread() {
    #expect([1, 3, 4, 1024].map(ThreadLayout.init(processors:)) == [.compact, .compact, .spread, .spread])
  }
}
