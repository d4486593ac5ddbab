// Pages of `/v1/events`: what the index saves them, and that it never changes what they list.

import APIModel
import Clearing
import History
import Platform
import Primitives
import Server
import Testing

private let everybody = EventFilter(account: nil, types: EventFilter.allTypes)

private func text(_ events: [EventDocument]) -> String { JSONText.render(events, pretty: false) }

@Suite struct EventPageTests {
  private static let accounts: [AccountID] =
    IndexedEvents.traders + [IndexedEvents.idle, SystemAccount.external.id, .sealFees, .escrow, .pool(0)]

  private func randomLedger(blocks: Int) throws -> IndexedEvents {
    var ledger = try IndexedEvents()
    var events = try RandomEvents(seed: 1)
    for _ in 0..<blocks { try ledger.add(events.block()) }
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
    var first: Height = 1
    for _ in 0..<150 {
      try ledger.add(events.block())
      switch random.below(30) {
      case 0...4: try ledger.history.save()
      case 5, 6: try ledger.restart()
      case 7: try ledger.restartWithoutLists()
      case 8:
        first += random.below(ledger.head - first + 1) / 2
        try ledger.history.prune(below: first, limit: 1 + Int(random.below(20)))
      default: ledger.backfill(blocks: random.below(12), from: first)
      }
      let account = Self.accounts[Int(random.below(UInt64(Self.accounts.count)))]
      let from = first + random.below(ledger.head - first + 1)
      let heights = from..<from + 1 + random.below(ledger.head - from + 1)
      let limit = 1 + Int(random.below(30))
      let selection = try ledger.history.blocks(withEventsOf: account, in: heights, limit: limit)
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
    try ledger.restartWithoutLists()
    ledger.backfill(blocks: 20, from: 1)
    try ledger.history.save()
    ledger.backfill(blocks: 20, from: 1)
    for account in Self.accounts {
      let selection = try ledger.history.blocks(withEventsOf: account, in: 1..<41, limit: EventPage.blocksMax)
      let own = EventFilter(account: account, types: EventFilter.allTypes)
      let (page, read) = try ledger.page(own, in: 1..<41, selection: selection)
      let listed = Set(page.events.map { $0.height }).sorted()
      #expect(read == listed && page.next == nil)
    }
  }

  @Test func `Skipped blocks do not count towards the end of a page`() throws {
    var ledger = try IndexedEvents()
    defer { ledger.close() }
    let busy = IndexedEvents.traders[0]
    let full = Height(EventPage.blocksMax)
    for _ in 0..<full { try ledger.add([.claimPaid(account: busy, amount: 1)]) }
    try ledger.add([])
    try ledger.add([.claimPaid(account: busy, amount: 1)])
    let heights: Range<Height> = 1..<full + 3
    for (account, next) in [(busy, full + 2), (IndexedEvents.idle, nil)] as [(AccountID, Height?)] {
      let selection = try ledger.history.blocks(withEventsOf: account, in: heights, limit: EventPage.blocksMax)
      let own = EventFilter(account: account, types: ["claimPaid"])
      let indexed = try ledger.page(own, in: heights, selection: selection).page
      let scanned = try ledger.page(own, in: heights).page
      #expect(indexed.next == next && scanned.next == full + 1)
    }
  }

  @Test func `An account's next update is found with one seek`() throws {
    var ledger = try randomLedger(blocks: 40)
    defer { ledger.close() }
    try ledger.history.save()
    let reader = ledger.history.reader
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
