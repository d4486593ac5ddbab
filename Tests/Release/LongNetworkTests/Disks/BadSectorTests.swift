// A running node whose disk cannot read a page, for a while or for good.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .enabled(if: FaultyDisk.isAvailable, FaultyDisk.requirement)) struct BadSectorTests {
    @Test func scrub7_theScrubFindsAnUnreadableBlockAndThePeersReplaceIt() throws {
      let network = try BadSectorNetwork(validators: 4)
      defer { network.tearDown() }
      let devnet = network.devnet
      let place = try network.spoilOldBlocks()
      #expect(network.finding("ledger").contains(place))
      try network.start()
      #expect(Moment.wait { network.log.contains("repaired damage") && network.damageWarning == nil }, devnet.logs())
      #expect(network.log.contains(place) && network.quarantined.isEmpty, devnet.logs())
      let own = devnet.api(0).get("/v1/blocks/30")
      #expect(own.status == 200 && own.json["stateRoot"] == devnet.api(1).get("/v1/blocks/30").json["stateRoot"])
      let doctor = network.run("doctor")
      #expect(doctor.code == 0 && devnet.advances([0, 1]), doctor.summary)
    }

    @Test func scrub6_aQueryFailsWithTheSectorAndWorksAgainWithIt() throws {
      let network = try BadSectorNetwork(validators: 1)
      defer { network.tearDown() }
      let devnet = network.devnet
      try network.switchScrubOff()
      let place = try network.spoilOldBlocks()
      try network.start()
      let refused = devnet.api(0).get("/v1/blocks/30")
      #expect(refused.status >= 500, refused.summary)
      #expect(Moment.wait { network.log.contains(place) && network.log.contains("novation restore") }, devnet.logs())
      #expect(network.damageWarning?.contains("novation restore") == true && devnet.advances([0]))
      #expect(network.finding("ledger").contains(place))

      try network.disk.heal()
      #expect(Moment.wait { network.damageWarning == nil }, devnet.logs())
      let doctor = network.run("doctor")
      #expect(devnet.api(0).get("/v1/blocks/30").status == 200 && doctor.code == 0, doctor.summary)
    }

    @Test func scrub6_aPeersRequestMeetsTheSector() throws {
      let network = try BadSectorNetwork(validators: 1, observers: 1)
      defer { network.tearDown() }
      let devnet = network.devnet
      try #require(devnet.signal(SIGTERM, 1))
      try FileManager.default.removeItem(atPath: devnet.home(1) + "/ledger")
      try network.switchScrubOff()
      let place = try network.spoilOldBlocks()
      try network.start()
      try #require(devnet.restart(1).code == 0, devnet.logs())
      #expect(devnet.advances([0, 1]) && Moment.wait { network.log.contains(place) }, devnet.logs())
    }

    @Test func scrub6_anUnreadableLeafIsNeverTakenForAnAbsentEntry() throws {
      let network = try BadSectorNetwork(validators: 1)
      defer { network.tearDown() }
      let devnet = network.devnet
      try network.grow(until: "certificates", hasLeaves: 3)
      let leaves = try network.pages().all(.leaf, of: "certificates")
      try #require(leaves.count > 2)
      try network.switchScrubOff()
      try network.start()
      let before = devnet.api(0).get("/v1/certificates/1")
      try #require(before.status == 200, before.summary)
      let place = try network.spoil(leaves[0])
      let refused = devnet.api(0).get("/v1/certificates/1")
      #expect(refused.status >= 500, refused.summary)
      let warning = network.damageWarning ?? ""
      #expect(warning.contains(place) && warning.contains("novation restore") && devnet.advances([0]), devnet.logs())

      try network.disk.heal()
      #expect(Moment.wait { network.damageWarning == nil }, devnet.logs())
      #expect(devnet.api(0).get("/v1/certificates/1").body == before.body)
    }

    @Test func scrub7_pruningDropsAnUnreadableBlock() throws {
      let network = try BadSectorNetwork(validators: 1)
      defer { network.tearDown() }
      let devnet = network.devnet
      try devnet.keepFewBlocks("node0")
      _ = try network.spoilOldBlocks()
      try network.start()
      try devnet.grow(beyond: devnet.api(0).height + 110, on: 0)
      #expect(Moment.wait { devnet.api(0).firstHeight > 100 && network.damageWarning == nil }, devnet.logs())
      let doctor = network.run("doctor")
      #expect(doctor.code == 0 && network.disk.failedReads > 0, doctor.summary)
    }

    @Test func scrub6_aPageThatNoCommitCanDoWithoutIsWaitedForAndThenNamed() throws {
      let network = try BadSectorNetwork(validators: 4)
      defer { network.tearDown() }
      let devnet = network.devnet
      try network.start()
      try network.disk.failReads(of: BadSectorNetwork.ledger, at: LedgerPages.metaPages, times: 6)
      #expect(Moment.wait { network.disk.failedReads == 6 } && devnet.advances([0, 1]), devnet.logs())

      let place = try network.spoil(0..<LedgerPages.pageBytes)
      #expect(Moment.wait { !devnet.isAlive(0) } && network.log.contains(place), devnet.logs())
      try network.start()
      #expect(network.quarantined.count == 1 && !network.log.contains("journal"), devnet.logs())
      #expect(devnet.advances([0, 1]) && devnet.agrees(), devnet.logs())
    }

    @Test func scrub6_theAccountHistoryIsRebuiltOnlyIfTheFaultLasts() throws {
      let network = try BadSectorNetwork(validators: 1)
      defer { network.tearDown() }
      let devnet = network.devnet
      try network.start()
      let before = devnet.ask(["pnl", "bob"])
      try #require(before.code == 0, before.summary)
      for isLasting in [false, true] {
        try network.stop()
        let leaf = try network.pages(of: BadSectorNetwork.accounts).first(.leaf, of: "index")
        let place = try network.spoil(leaf, of: BadSectorNetwork.accounts)
        #expect(network.finding("history").contains(place))
        try network.start()
        #expect(Moment.wait { network.log.contains(place) }, devnet.logs())
        if !isLasting { try network.disk.heal() }
        #expect(Moment.wait { devnet.ask(["pnl", "bob"]).json["reconciliation"] == before.json["reconciliation"] })
        #expect(network.quarantined.count == (isLasting ? 1 : 0), devnet.logs())
      }
    }
  }
}
