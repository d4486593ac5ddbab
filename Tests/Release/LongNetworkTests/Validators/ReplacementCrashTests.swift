// A replacement in which one node is killed, at each stage, either completes or is dropped with its reason (CHANGE-3 to CHANGE-6).

import Foundation
import Glibc
import PeerProxy
import Primitives
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct ReplacementCrashTests {
    enum Victim: CaseIterable { case leaver, stayer, newcomer }

    private static let stages = ["keys", "dealings", "acknowledgements", "proofs", "succession", "committeeKeys"]

    /// Nodes 3 and 4 take turns in one seat. The links are slow enough for every stage to be seen.
    @Test(arguments: Victim.allCases) func oneNodeIsKilledAtEachStage(_ victim: Victim) throws {
      let network = try ChangingNetwork(["--epoch-blocks", "200"], isBehindProxy: true)
      network.links?.delayAll(by: 25 * Duration64.millisecond)
      for (place, stage) in Self.stages.enumerated() {
        for staysDown in TestVolume.isFull ? [true, false] : [place.isMultiple(of: 2)] {
          try replace(in: network, killing: victim, at: stage, staysDown: staysDown)
        }
      }
    }

    private func replace(in network: ChangingNetwork, killing victim: Victim, at stage: String, staysDown: Bool) throws
    {
      let devnet = network.devnet
      let before = network.members
      let (leaver, newcomer) = before.contains(3) ? (3, 4) : (4, 3)
      let killed = [Victim.leaver: leaver, .stayer: 1, .newcomer: newcomer][victim] ?? 1
      let id = try network.prepare(["replace", "node\(leaver)"] + network.candidate(newcomer))
      let approval = Thread.detached {
        devnet.ask(["validator", "approve", String(id), "--key", devnet.home(2) + "/identity.key"])
      }
      let earlier = ["approval", "queue"] + Self.stages.prefix { $0 != stage }
      let isReached = Moment.wait(every: 0.005) {
        let change = network.validators()["changes"].list.first { $0["id"].integer == id }
        return change.map { !earlier.contains($0["stage"].text) } ?? true
      }
      try #require(isReached && devnet.signal(SIGKILL, killed), devnet.logs())
      try #require(approval().code == 0)
      if !staysDown { try network.restart(killed) }

      let outcome = try network.outcome(of: id)
      let story: Comment = "\(victim) killed at \(stage): \(outcome.rendered)"
      if outcome["state"].text == "inForce" {
        // The outcome is in the state before the new committee has taken over (RECONF-1).
        #expect(Moment.wait { network.members == [0, 1, 2, newcomer] }, story)
      } else {
        // Three validators suffice to deal, and a holder that stays away is left out. Only the newcomer is indispensable.
        #expect(victim == .newcomer && outcome["reason"].text == "absent", story)
        #expect(outcome["absent"].list.map(\.text) == ["node\(newcomer)"], story)
        #expect(network.members == before, story)
      }
      if staysDown {
        network.expectSigning(by: network.members.filter { $0 != killed })
        try network.restart(killed)
      }
      network.expectSigning(by: network.members)
    }
  }
}
