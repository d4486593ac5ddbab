// RTT-1 to RTT-3 of docs/spec/operations/reliability.md.

import Primitives
import Replica
import ReplicaCluster
import Testing
import Tuning
import Wire

@Suite struct LinkReportTests {
  private static let (ms, second) = (Duration64.millisecond, Duration64.second)

  /// `old` runs a program of version 1.
  private func network(old: Int? = nil) -> Cluster {
    let cluster = Cluster(validators: 4, seed: 1, version: old == nil ? 2 : 1)
    cluster.settings.measuresLinks = true
    for node in 0..<4 {
      cluster.crash(node)
      cluster.settings.newestVersion = node == old ? 1 : newestProtocolVersion
      cluster.start(node)
    }
    return cluster
  }

  private func link(_ one: Int, _ other: Int, in cluster: Cluster) -> [Instant?] {
    cluster.nodes[0].replica?.linkSeconds(at: cluster.now).map { $0[one][other] } ?? []
  }

  @Test func `RTT-3: a node learns the links between others, by their slower endpoint`() throws {
    let cluster = network()
    cluster.heldBack = { message, from, to in
      if case .echoed = message, from == 1, to == 2 { 80 * Self.ms } else { 0 }
    }
    cluster.run(for: 25 * Self.second)
    #expect(link(1, 2, in: cluster).count == 16 && link(1, 2, in: cluster) == link(2, 1, in: cluster))
    #expect(link(1, 2, in: cluster).allSatisfy { (80 * Self.ms..<120 * Self.ms).contains($0 ?? 0) })
    #expect(link(1, 3, in: cluster).allSatisfy { (1..<40 * Self.ms).contains($0 ?? 0) })
    let quorum = try #require(cluster.nodes[2].replica?.tuner.quorumRoundTrip)
    #expect((1..<40 * Self.ms).contains(quorum), "the slow link is not needed")
  }

  @Test func `TUNE-9: a peer cannot look nearer by answering echoes that were never sent`() throws {
    let cluster = network()
    cluster.forge = { message, from, _ in
      if case .echoed(let sent) = message, from == 1 { .echoed(sent - 1) } else { message }
    }
    cluster.run(for: 12 * Self.second)
    let roundTrips = try #require(cluster.nodes[0].replica?.medianRoundTrips)
    #expect(roundTrips.map { $0 != nil } == [true, false, true, true])
  }

  @Test func `RTT-1: unanswered echoes are infinite, in the same seconds on every link`() {
    let cluster = network()
    cluster.run(for: 20 * Self.second)
    cluster.isCut = { $0 == 3 || $1 == 3 }
    cluster.run(for: 5 * Self.second)
    cluster.isCut = { _, _ in false }
    cluster.run(for: 5 * Self.second)
    let lost = (0..<3).map { link($0, 3, in: cluster).enumerated().filter { $0.element == .max }.map(\.offset) }
    #expect(lost.allSatisfy { (4...7).contains($0.count) }, "\(lost)")
    #expect(Set(lost.joined()).count <= 7, "\(lost)")
    #expect(!link(0, 1, in: cluster).contains(.max))
  }

  @Test func `RTT-2: a version 1 peer gets and sends no report, and its links are known all the same`() {
    let cluster = network(old: 3)
    var senders: Set<Int> = []
    cluster.heldBack = { message, from, _ in
      if case .links = message { senders.insert(from) }
      return 0
    }
    cluster.run(for: 25 * Self.second)
    #expect(senders == [0, 1, 2] && cluster.nodes.allSatisfy(\.reports.isEmpty))
    #expect(link(1, 3, in: cluster).count { (1..<40 * Self.ms).contains($0 ?? 0) } == 16)
  }

  @Test func reportsBeyondTheirBoundsDoNotDecode() {
    func decodes(samples: Int, validators: Int) -> Bool {
      let sample = LinkReport.Sample(age: 0, roundTrips: Array(repeating: 1, count: validators))
      let bytes = PeerMessage.links(LinkReport(samples: Array(repeating: sample, count: samples))).wireBytes
      return (try? WireReader.decode(PeerMessage.self, from: bytes)) != nil
    }
    #expect(decodes(samples: 16, validators: 31))
    #expect(!decodes(samples: 17, validators: 4) && !decodes(samples: 1, validators: 32))
  }
}
