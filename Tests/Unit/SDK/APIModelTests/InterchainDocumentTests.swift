// The documents of links and shards, made from the states of a real history.

import APIModel
import Clearing
import Execution
import FuzzTargets
import Interchain
import Ledger
import Node
import Platform
import Primitives
import Shards
import Testing
import Wire

@Suite struct InterchainDocumentTests {
  private let story = InterchainStory.told
  private let point = ReadPoint(height: 1, stateRoot: "", consistency: "local")

  private func status(before name: String, later: Timestamp = 0) -> InterchainStatus {
    InterchainStatus(story[name].system, anchor: nil, at: story[name].house.timestamp + later)
  }

  private func shard(_ system: InterchainSystem, _ house: ClearingHouse) throws -> ShardDocument {
    let record = try #require(system.shards.shard(story.shard.genesis.chain))
    var document = ShardDocument(
      record, in: system.shards, owner: story.alice, runningTime: system.runningTime(at: house.timestamp), at: point)
    document.add(system.shards.closingMarks(record.id), underlyings: story.anchor.genesis.market.underlyings)
    return document
  }

  @Test func swapsAloneAddNothingToTheStatus() {
    #expect(status(before: "open").isEmpty)
    #expect(!status(before: "relay").isEmpty)
  }

  @Test func aLinkListsItsUnsettledPackets() throws {
    let step = story["collect"]
    let link = try #require(step.system.links.links.first)
    func document(for account: AccountID?) -> LinkDocument {
      LinkDocument(link, in: step.system.links, account: account, time: step.house.timestamp, at: point)
    }
    let all = document(for: nil)
    #expect(all.link.state == "open" && all.link.sent == 4 && all.link.settled == 0 && all.link.peer.pinFresh)
    #expect(all.link.inbound.perDay == "100000.000000" && all.link.raise?.outbound == "300000.000000")
    #expect(all.packets.map(\.number) == [0, 1, 2, 3] && all.packets.map(\.conceded) == [false, false, false, true])
    #expect(all.packets[0].amount == "1000.000000" && all.packets[0].escrow == "1001.000000")
    #expect(all.packets[1].positions.map(\.quantity) == ["0.100"] && all.packets[1].parcel != nil)
    #expect(document(for: story.alice).packets.count == 4 && document(for: story.bob).packets.isEmpty)
    let later = step.house.timestamp + 3 * Duration64.minute
    #expect(!all.link.stalled && LinkSummary(link, in: step.system.links, at: later).stalled)
  }

  @Test(arguments: [(600, 300), (1, 513), (256, 256)])
  func thePagesOfALinkHaveEachPacketAndParcelOnce(packetCount: Int, parcelCount: Int) throws {
    let step = story["collect"]
    let link = try #require(step.system.links.links.first)
    let busy = try BusyLink(link, in: step.system.links, packets: packetCount, parcels: parcelCount, owner: story.alice)
    for account in [nil, story.alice] {
      var pages = [LinkDocument(link, in: busy, account: account, time: 0, at: point)]
      while let next = pages.last?.next, pages.count < 10 {
        let cursor = try #require(LinkDocument.Cursor(next[...]))
        pages.append(LinkDocument(link, in: busy, account: account, from: cursor, time: 0, at: point))
      }
      #expect(pages.count == (max(packetCount, parcelCount) + 255) / 256)
      #expect(pages.flatMap(\.packets).map(\.number) == Array(0..<UInt64(packetCount)))
      #expect(pages.flatMap(\.parcels).map(\.packet) == Array(0..<UInt64(parcelCount)))
    }
  }

  @Test func theStatusAddsUpLinksAndTellsHowLateTheyAre() {
    #expect(status(before: "collect").links.unsettled == 4 && status(before: "collect").links.overdueSeconds == 0)
    #expect(status(before: "collect", later: 10 * Duration64.minute).links.overdueSeconds == 540)
    let settled = status(before: "register").links
    #expect(settled.stopped == 1 && settled.unsettled == 0 && settled.returned == 1 && settled.escrow == "0.000000")
  }

  @Test func aRegistrationShowsItsApprovals() {
    let list = ShardsDocument(story["approve"].system.shards, home: nil, runningTime: 0, at: point)
    #expect(list.shards.isEmpty && list.proposals.map(\.name) == ["east"] && list.proposals[0].approvals.count == 1)
  }

  @Test func aDisputeIsListedAndWarnedOf() throws {
    #expect(status(before: "challenge").warnings == [])
    #expect(
      status(before: "verdict").warnings.map { $0.hasPrefix("checkpoint 2 of shard east is challenged") } == [true])
    let document = try shard(story["verdict"].system, story["verdict"].house)
    #expect(document.shard.disputes == [2] && document.bonds.count == 4 && document.paid == "100.000000")
    #expect(document.checkpoints.map(\.state) == ["accepted", "accepted", "challenged"])
    #expect(document.checkpoints.map(\.millisecondsLeft) == [nil, nil, 60_000])
    #expect(document.closingMarks == nil && document.payouts == nil)
  }

  @Test func aRevertedShardShowsItsSlashingAndPayouts() throws {
    #expect(status(before: "payouts").warnings.map { $0.hasPrefix("shard east has closed") } == [true])
    let document = try shard(story.anchor.system, story.anchor.house)
    #expect(document.shard.condition == "finished (invalid checkpoint)" && document.bonds.isEmpty)
    #expect(document.flows.deposited == "100000.000000" && document.flows.slashed == "270000.000000")
    #expect(document.checkpoints.last?.state == "void" && document.checkpoints.last?.invalidVerdicts == 3)
    #expect(document.closingMarks?.isEmpty == false && document.payouts != nil)
  }

  @Test func aShardShowsItsHomeLink() {
    let home = HomeDocument(story.shard.system.home, anchor: story.anchor.genesis.chain, owner: story.alice)
    #expect(home.received == "100000.000000" && home.sentHome == "100.000000" && home.ownerSentHome == "100.000000")
  }

  @Test func aLookupFindsRecordsOfAnyTableAndStopsAtItsLimit() throws {
    let id = story.shard.genesis.chain
    let account = RecordName(TableID(2), AccountKey(story.alice))
    let names = [
      RecordName.shard(id), account, .shard(.zero), RecordName(table: account.table, key: account.key + [0]),
      RecordName(table: TableID(255), key: []), account,
    ]
    func find(bytesMax: Int) -> [[UInt8]?] {
      var lookup = RecordLookup(names, bytesMax: bytesMax)
      lookup.search(story.anchor.house)
      lookup.search(story.anchor.system)
      return lookup.values
    }
    let record = try #require(story.anchor.house.market.portfolios.tables.accounts[AccountKey(story.alice)]).wireBytes
    let shard = try #require(story.anchor.system.shards.shard(id)).wireBytes
    #expect(find(bytesMax: .max) == [shard, record, nil, nil, nil, record])
    #expect(find(bytesMax: 1).count { $0 != nil } == 1)
  }
}

/// A real link whose first packet is repeated, with parcels that wait to be collected.
private struct BusyLink: LinkReader {
  let parcels: [(account: AccountID, parcel: Parcel)]
  private let registry: LinkRegistry
  private let unsettled: [(number: UInt64, record: PacketRecord)]

  init(_ link: Link, in registry: LinkRegistry, packets: Int, parcels: Int, owner: AccountID) throws {
    let record = try #require(registry.packet(0, of: link.id))
    self.registry = registry
    unsettled = (0..<UInt64(packets)).map { ($0, record) }
    self.parcels = (0..<UInt64(parcels)).map { number in
      var parcel = Parcel(link: link.id, number: number)
      parcel.owner = owner
      return (AccountID(words: (number, 0, 0, 1)), parcel)
    }
  }

  var linkIDs: [LinkID] { registry.linkIDs }
  var escrowed: Int128 { registry.escrowed }
  func link(_ id: LinkID) -> Link? { registry.link(id) }
  func isStalled(_ id: LinkID, at now: Timestamp) -> Bool { registry.isStalled(id, at: now) }
  func packet(_ number: UInt64, of id: LinkID) -> PacketRecord? { unsettled.first { $0.number == number }?.record }
  func packets(of id: LinkID, limit: Int) -> [(number: UInt64, record: PacketRecord)] { Array(unsettled.prefix(limit)) }
}
