// Pages of `/v1/events`: what the index saves them, and that it never changes what they list.

import APIModel
import Clearing
import History
import Node
import Platform
import Primitives
import Server
import Storage
import Testing

private let everybody = EventFilter(account: nil, types: EventFilter.allTypes)

private func text(_ events: [EventDocument]) -> String { JSONText.render(events, pretty: false) }

@Suite struct EventPageTests {
  private static let accounts: [AccountID] =
    IndexedEvents.traders + [IndexedEvents.idle, SystemAccount.external.id, .sealFees, .escrow, .pool(0)]

  private func randomLedger(blocks: Int) throws -> IndexedEvents {
    var ledger = try IndexedEvents()
    var events = try RandomEvents(seed: 1)
    for _ in 0..<blocks { ledger.add(events.block()) }
    return ledger
  }

  @Test(arguments: 0..<UInt64(4))
  func `HISTORY-9: the index never changes an account's events, through restarts, backfills and pruning`(seed: UInt64)
    throws
  {
    var ledger = try IndexedEvents()
    defer { ledger.close() }
    var events = try RandomEvents(seed: seed)
    var random = SeededRandom(seed: seed).stream(1)
    for _ in 0..<150 {
      ledger.add(events.block())
      switch random.below(30) {
      case 0...4: try ledger.save()
      case 5, 6: try ledger.restart()
      case 7: try ledger.restartWithoutFile()
      case 8: ledger.blocks.first += random.below(ledger.head - ledger.blocks.first + 1) / 2
      default: ledger.catchUp(blocks: random.below(12))
      }
      let first = ledger.blocks.first
      let account = Self.accounts[Int(random.below(UInt64(Self.accounts.count)))]
      let from = first + random.below(ledger.head - first + 1)
      let heights = from..<from + 1 + random.below(ledger.head - from + 1)
      let limit = 1 + Int(random.below(30))
      let selection = try ledger.index.blocks(of: account, in: heights, limit: limit)
      let own = EventFilter(account: account, types: EventFilter.allTypes)
      let indexed = try ledger.page(own, in: heights, selection: selection).page.events
      let hex = account.hex
      let scanned = try ledger.page(everybody, in: heights).page.events.filter { $0.account == hex }
      #expect(text(indexed) == text(scanned), "blocks \(heights)")
    }
  }

  @Test func `HISTORY-9: a page reads only the account's own blocks, also after a backfill`() throws {
    var ledger = try randomLedger(blocks: 40)
    defer { ledger.close() }
    try ledger.restartWithoutFile()
    ledger.catchUp(blocks: 20)
    try ledger.save()
    try ledger.restart()
    #expect(ledger.index.height == 20)
    ledger.catchUp(blocks: 20)
    for account in Self.accounts {
      let selection = try ledger.index.blocks(of: account, in: 1..<41, limit: EventPage.blocksMax)
      let own = EventFilter(account: account, types: EventFilter.allTypes)
      let (page, read) = try ledger.page(own, in: 1..<41, selection: selection)
      let listed = Set(page.events.map { $0.height }).sorted()
      #expect(read == listed && page.next == nil)
    }
  }

  @Test func `HISTORY-9: the index waits at a damaged block, and goes on when it is repaired`() throws {
    var ledger = try randomLedger(blocks: 40)
    defer { ledger.close() }
    try ledger.restartWithoutFile()
    ledger.blocks.damaged = 10
    ledger.catchUp(blocks: 40)
    #expect(ledger.index.height == 9)
    ledger.blocks.damaged = nil
    ledger.catchUp(blocks: 40)
    var selection = try ledger.index.blocks(of: IndexedEvents.idle, in: 1..<41, limit: 1)
    let next = selection.advance(to: 1)
    #expect(next == 41)
  }

  @Test func `HISTORY-9: the file of another chain is deleted`() throws {
    var ledger = try randomLedger(blocks: 40)
    defer { ledger.close() }
    try ledger.save()
    #expect(FileAccess.exists(ledger.path))
    try ledger.restart(chain: Digest(words: (1, 2, 3, 4)))
    #expect(ledger.index.height == 0 && !FileAccess.exists(ledger.path))
  }

  @Test func `HISTORY-9: a save forgets the lists of pruned blocks, and no longer claims to know them`() throws {
    var ledger = try IndexedEvents()
    defer { ledger.close() }
    let account = IndexedEvents.traders[0]
    for _ in 0..<2 {
      ledger.add([])
      ledger.add([.claimPaid(account: account, amount: 1)])
      try ledger.save()
    }
    ledger.blocks.first = 3
    try ledger.save()
    let selection = try ledger.index.blocks(of: account, in: 1..<5, limit: 10)
    let read = try ledger.page(EventFilter(account: account, types: []), in: 1..<5, selection: selection).read
    #expect(read == [1, 2, 4])
  }

  @Test func `Skipped blocks do not count towards the end of a page`() throws {
    var ledger = try IndexedEvents()
    defer { ledger.close() }
    let busy = IndexedEvents.traders[0]
    let full = Height(EventPage.blocksMax)
    for _ in 0..<full { ledger.add([.claimPaid(account: busy, amount: 1)]) }
    ledger.add([])
    ledger.add([.claimPaid(account: busy, amount: 1)])
    let heights: Range<Height> = 1..<full + 3
    for (account, next) in [(busy, full + 2), (IndexedEvents.idle, nil)] as [(AccountID, Height?)] {
      let selection = try ledger.index.blocks(of: account, in: heights, limit: EventPage.blocksMax)
      let own = EventFilter(account: account, types: ["claimPaid"])
      let indexed = try ledger.page(own, in: heights, selection: selection).page
      let scanned = try ledger.page(own, in: heights).page
      #expect(indexed.next == next && scanned.next == full + 1)
    }
  }

  @Test func `An account's next update is found with one seek`() throws {
    let ledger = try randomLedger(blocks: 40)
    defer { ledger.close() }
    let file = try IndexFile(path: ledger.path + ".accounts")
    defer { file.close() }
    let genesis = MarketGenesis(
      network: "test", time: 0, underlyings: IndexedEvents.underlyings, custodian: .zero, listingAuthority: .zero,
      validators: [])
    var history = try AccountHistory(seed: HistorySeed(genesis: genesis), held: [:], in: file, chain: .zero)
    for (height, block) in zip(1...ledger.head, ledger.blocks.all) {
      _ = try history.apply(
        HistoryBlock(height: height, time: block.timestamp, transactions: [:], outcomes: [], events: block.events))
    }
    try history.save()
    let reader = history.reader
    for account in IndexedEvents.traders + [IndexedEvents.idle] {
      var expected: Height?
      for height in (1...ledger.head).reversed() {
        if try reader.update(of: account, at: height) != nil { expected = height }
        let found = try reader.firstUpdate(of: account, from: height)
        #expect(found == expected)
      }
    }
  }

  @Test func `A joined trade has both sides, whichever of them the account is on`() throws {
    let ledger = try randomLedger(blocks: 120)
    defer { ledger.close() }
    let sides = try ledger.page(EventFilter(account: nil, types: ["trade"]), in: 1..<121).page.events
    var expected: [EventDocument] = []
    for (taker, maker) in zip(sides, sides.dropFirst()) where taker.role == "taker" {
      var row = taker
      row.makerOrder = maker.order
      row.makerFee = maker.fee
      expected.append(row)
    }
    let all = try ledger.page(EventFilter(tradesOf: nil), in: 1..<121).page.events
    #expect(!all.isEmpty && text(all) == text(expected))
    for account in IndexedEvents.traders {
      let hex = account.hex
      let own = try ledger.page(EventFilter(tradesOf: account), in: 1..<121).page.events
      let wanted = expected.filter { $0.account == hex || $0.counterparty == hex }
      #expect(text(own) == text(wanted))
    }
  }

  @Test func `The written page has the bytes of its Codable document`() throws {
    let ledger = try randomLedger(blocks: 120)
    defer { ledger.close() }
    for (filter, next) in [(everybody, "null"), (EventFilter(tradesOf: nil), "121")] {
      let frame = """
        {"events":[],"from":1,"to":120,"next":\(next),"first":2,"head":130,"stateRoot":"ab","consistency":"local"}
        """
      var document = try JSONText.read(EventsDocument.self, Array(frame.utf8))
      document.events = try ledger.page(filter, in: 1..<121).page.events
      let written = String(decoding: document.json(), as: UTF8.self)
      #expect(written == JSONText.render(document, pretty: false))
    }
  }
}
