// SHARE-7 and SHARE-8 of docs/spec/cryptography/threshold.md: verdicts that rest on the links between other validators.

import Primitives
import Replica
import ReplicaCluster
import Testing

@Suite struct LinkGraphTests {
  @Test func `SHARE-7 the largest group is that of an exhaustive search`() {
    var random = SeededRandom(seed: 85)
    let all: [Int] = Array(0..<7)
    for _ in 0..<100 {
      let links: [ValidatorLink] = all.flatMap { one in (0..<one).map { ValidatorLink(one, $0) } }
      let broken: [ValidatorLink] = links.filter { _ in random.below(4) == 0 }
      let holders: [Int] = all.filter { _ in random.below(3) > 0 }
      let groups: [[Int]] = (0..<1 << all.count).map { bits in all.filter { bits & (1 << $0) != 0 } }.filter { group in
        group.count(where: holders.contains) >= 3
          && !broken.contains { group.contains($0.lower) && group.contains($0.higher) }
      }
      let found: Int = LinkGraph(validators: all.count, broken: broken)
        .largestGroup(among: all, meeting: [LinkGraph.Requirement(validators: holders, count: 3)])
      #expect(found == groups.map(\.count).max() ?? 0, "\(broken), \(holders)")
    }
  }

  /// Each of the 42 liars disowns another half of the committee, and the search has far more branches than steps.
  @Test func `SHARE-7 liars among 128 validators exclude only themselves`() {
    var random = SeededRandom(seed: 85)
    let broken: [ValidatorLink] = (86..<128).flatMap { liar in
      (0..<liar).filter { _ in random.below(2) == 0 }.map { ValidatorLink(liar, $0) }
    }
    #expect(LinkGraph(validators: 128, broken: broken).largestGroup(among: Array(0..<128)) == 86)
  }
}

@Suite struct ReachTests {
  private static let second: Instant = Duration64.second

  /// Without link reports the validators need a group key, or they would send no echoes either.
  private func network(sendsReports: Bool = true) -> Cluster {
    var settings = ReplicaSettings()
    settings.measuresLinks = sendsReports
    let cluster = Cluster(seed: 11, settings: settings, epochBlocks: sendsReports ? 0 : 2_000)
    #expect(cluster.run(for: 30 * Self.second) { obstacle(of: 2, in: cluster) == nil })
    return cluster
  }

  private func readiness(of node: Int, in cluster: Cluster) -> CommitteeReadiness? {
    let now: Instant = cluster.now
    return cluster.nodes[node].replica?.inPlace { $0.readiness(at: now) }
  }

  private func obstacle(of node: Int, in cluster: Cluster) -> CommitteeReadiness.Obstacle? {
    readiness(of: node, in: cluster)?.obstacleToStopping
  }

  @Test(arguments: [true, false])
  func `SHARE-7 and SHARE-8 a cut link forbids the stop of those who join its ends`(sendsReports: Bool) {
    let cluster = network(sendsReports: sendsReports)
    let link = ValidatorLink(0, 1)
    cluster.isCut = { ValidatorLink($0, $1) == link }
    cluster.run(for: 3 * Self.second)
    #expect(
      obstacle(of: 2, in: cluster) == .brokenLinks([link]) && obstacle(of: 3, in: cluster) == .brokenLinks([link]))
    #expect(readiness(of: 2, in: cluster)?.cutLinks == [], "a warning needs a lasting failure")
    cluster.run(for: 6 * Self.second)
    #expect(readiness(of: 2, in: cluster)?.cutLinks == [link] && readiness(of: 2, in: cluster)?.validatorsCutOff == 1)
    #expect(readiness(of: 2, in: cluster)?.connectedSpareHolders == (sendsReports ? nil : 0))
    cluster.isCut = { _, _ in false }
    #expect(cluster.run(for: 4 * Self.second) { obstacle(of: 2, in: cluster) == nil })
    #expect(readiness(of: 2, in: cluster)?.cutLinks == [])
  }

  @Test func `SHARE-8 a slow link works`() {
    let cluster = network()
    cluster.heldBack = { message, from, to in
      if case .echoed = message, ValidatorLink(from, to) == ValidatorLink(0, 1) { 3 * Self.second } else { 0 }
    }
    cluster.run(for: 8 * Self.second)
    #expect(!cluster.run(for: 3 * Self.second) { obstacle(of: 2, in: cluster) != nil })
  }

  @Test(arguments: [true, false])
  func `SHARE-8 a false report can delay a stop, but neither permits one nor raises a warning`(isCut: Bool) {
    let cluster = network()
    let link = ValidatorLink(0, 1)
    cluster.isCut = { isCut && ValidatorLink($0, $1) == link }
    let lie = LinkReport.Sample(age: 1_000, roundTrips: [0, isCut ? 1 : LinkReport.unanswered, 1, 1])
    cluster.forge = { message, from, _ in
      if case .links = message, from == 0 { .links(LinkReport(samples: [lie])) } else { message }
    }
    cluster.run(for: 9 * Self.second)
    #expect(obstacle(of: 2, in: cluster) == .brokenLinks([link]) && readiness(of: 2, in: cluster)?.cutLinks == [])
  }

  @Test func `SHARE-8 a validator that does not say whom it reaches does not count`() {
    let cluster = network()
    cluster.forge = { message, from, _ in
      switch message {
      case .links, .echo: from == 0 ? nil : message
      default: message
      }
    }
    cluster.run(for: 4 * Self.second)
    #expect(obstacle(of: 2, in: cluster) == .linksUnknown(lacking: [0]))
  }
}
