// RESUME-8: what a ledger's blocks after a state decided. Events tell what happened. The difference between the two states
// tells what has no event, and the outcome of trading, which is too much to list.

import APIModel
import Clearing
import Execution
import Governance
import Ledger
import Node
import Platform
import Primitives
import Wire

struct DroppedBlocks {
  typealias Entry = ResumptionReport.Entry

  private let underlyings: [UnderlyingTerms]
  private(set) var last: Height
  private(set) var decisions: [Entry] = []
  private(set) var eventCounts: [String: Int] = [:]
  /// What is pruned or damaged, each as the subject of a sentence.
  private(set) var gaps: [String] = []

  init(after state: StateRecords, in store: (any LedgerStore)?, underlyings: [UnderlyingTerms]) {
    let first = state.totals?.height ?? 0
    (self.underlyings, last) = (underlyings, first)
    guard let store, let head = try? store.head(), head.height > first else { return }
    last = head.height
    let progress = Progress("dropped blocks")
    defer { progress.finish() }
    var unread: ClosedRange<Height>?
    for height in first + 1...last {
      progress.update(done: Int(clamping: height - first), of: Int(clamping: last - first), "blocks")
      if !read(height, of: store) { unread = (unread?.lowerBound ?? height)...height }
    }
    if let unread { gaps.append("Events of blocks \(unread.lowerBound) to \(unread.upperBound)") }
    progress.update("comparing the states")
    if let records = try? store.allRecords() {
      let later = StateRecords(records)
      decisions += Self.keys(state, later) + Self.governance(state, later) + holdings(state, later)
    } else {
      gaps.append("The state after block \(last)")
    }
  }

  private mutating func read(_ height: Height, of store: any LedgerStore) -> Bool {
    guard let bytes = try? store.events(at: height), let block = try? WireReader.decode(BlockEvents.self, from: bytes)
    else { return false }
    for (tag, events) in Dictionary(grouping: block.events, by: \.kind.tag) {
      eventCounts["\(tag)", default: 0] += events.count
    }
    for event in block.events {
      guard var entry = entry(for: event.kind) else { continue }
      entry.height = height
      decisions.append(entry)
    }
    return true
  }

  private func entry(for event: EventKind) -> Entry? {
    switch event {
    case .interchain(let event):
      let detail = (event.kind == .swapClaimed ? "secret " : "hash ") + event.detail.hex
      return Entry(
        "\(event.kind)", "\(event.subject.hex)/\(event.number)", account: event.account == .zero ? nil : event.account,
        amount: event.amount == 0 ? nil : event.amount, detail: event.detail == .zero ? nil : detail)
    case .privateBook(let event):
      return Entry(
        "privateBook", "\(event.book)", account: event.account == .zero ? nil : event.account,
        amount: event.amount == 0 ? nil : event.amount,
        detail: "\(event.kind), seat \(event.seat), number \(event.number)")
    case .marketChange(let event):
      return Entry(
        "marketChange", "\(event.id)", detail: "\(event.state): \(event.change.summary(underlyings: underlyings))")
    case .validatorChange(let outcome):
      let document = ChangeOutcomeDocument(outcome)
      return Entry("validatorChange", "\(outcome.id)", detail: "\(document.state): \(document.summary)")
    case .measure(let event):
      let measure = MeasureDocument(event, height: 0, underlyings: underlyings)
      return Entry("measure", measure.underlying, detail: measure.summary)
    case .offence(let event):
      return Entry("offence", event.offence.offender.hex, amount: event.slashed, detail: "\(event.offence.kind)")
    case .transfer(let from, let to, let amount):
      return Entry("transfer", account: from, amount: amount, detail: "to \(to.hex)")
    case .bond(let account, let change, _): return Entry("bond", account: account, amount: change)
    case .liquidationEnded(let account): return Entry("liquidationEnded", account: account)
    case .expirySettled(let underlying, let expiry, let price, _, _):
      let symbol = underlyings.dropFirst(Int(underlying)).first?.symbol ?? "\(underlying)"
      let date = expiry == InstrumentID.perpetualExpiry ? "perpetual" : ISO8601.format(expiry)
      return Entry("expirySettled", "\(symbol) \(date)", amount: price)
    default:
      return DroppedPayment(event, at: 0).map { Entry($0.kind, $0.subject, account: $0.account, amount: $0.amount) }
    }
  }

  // MARK: Differences

  private static func keys(_ state: StateRecords, _ later: StateRecords) -> [Entry] {
    var found: [Entry] = []
    state.compare(Delegations().tables.delegations.id, with: later) {
      (owner: AccountKey, old: DelegationsRecord?, new) in
      let (before, after) = (old?.delegations ?? [], new?.delegations ?? [])
      for terms in before where !after.contains(where: { $0.key == terms.key }) {
        found.append(
          Entry("keyRevoked", terms.key.hex, account: owner.id, detail: "revoke it again, and cancel its orders"))
      }
      for terms in after where !before.contains(terms) {
        found.append(Entry("keyDelegated", terms.key.hex, account: owner.id))
      }
    }
    state.compare(Delegations().tables.keyExpiries.id, with: later) {
      (owner: AccountKey, old: KeyExpiriesRecord?, new) in
      for (key, time) in (new?.times ?? [:]).sorted(by: { $0.key < $1.key }) where old?.times[key] != time {
        found.append(Entry("keyExpirySet", key.hex, account: owner.id, detail: ISO8601.format(time)))
      }
    }
    return found
  }

  private static func governance(_ state: StateRecords, _ later: StateRecords) -> [Entry] {
    var found: [Entry] = []
    for (kind, one, other) in [("validatorRemoved", state, later), ("validatorAdded", later, state)] {
      let keys = other.validators.map(\.key)
      found += one.validators.filter { !keys.contains($0.key) }.map { Entry(kind, $0.key.hex, detail: $0.name) }
    }
    state.compare(GovernanceTable.changes, with: later) { (key: ChangeKey, _, new: ChangeRecord?) in
      if let new { found.append(Entry(new.approvedAt == nil ? "changeProposed" : "changeApproved", "\(key.id)")) }
    }
    state.compare(GovernanceTable.operatorKeys, with: later) { (owner: HealthKey, _, new: OperatorKeyRecord?) in
      if let new { found.append(Entry("operatorKeySet", owner.key.hex, detail: new.key.hex)) }
    }
    // ATTEST-3: the resumed chain would accept a key that the dropped blocks have revoked.
    for owner: HealthKey in state.keys(of: GovernanceTable.attestationKeys, changedIn: later) {
      found.append(Entry("attestationKeyChanged", owner.key.hex, detail: "name or revoke its attestation key again"))
    }
    state.compare(GovernanceTable.versions, with: later) { (_: SingletonKey, _, new: VersionRecord?) in
      if let new { found.append(Entry("protocolVersion", "\(new.version)")) }
    }
    state.compare(GovernanceTable.parameters, with: later) { (key: Parameter, _, new: ParameterRecord?) in
      if let new { found.append(Entry("parameterSet", key.name, detail: "\(new.value)")) }
    }
    state.compare(Trading().tables.listingRules.id, with: later) { (key: FeedKey, old: ListingRuleRecord?, new) in
      if old?.rule != new?.rule { found.append(Entry("listingRuleSet", "underlying \(key.underlying)")) }
    }
    return found
  }

  private func holdings(_ state: StateRecords, _ later: StateRecords) -> [Entry] {
    var found: [Entry] = []
    func name(_ id: InstrumentID) -> String { InstrumentName.format(id, underlyings: underlyings) }
    state.compare(ClearingTable.instruments, with: later) { (id: InstrumentID, old: InstrumentRecord?, new) in
      if let new, new.state != old?.state { found.append(Entry("instrumentChanged", name(id), detail: "\(new.state)")) }
    }
    state.compare(ClearingTable.accounts, with: later) { (key: AccountKey, old: AccountRecord?, new) in
      let change: Amount = (new?.cash ?? 0) &- (old?.cash ?? 0)
      if change != 0 { found.append(Entry("cashChanged", account: key.id, amount: change)) }
    }
    state.compare(ClearingTable.positions, with: later) { (key: PositionKey, old: PositionRecord?, new) in
      let change: Quantity = (new?.quantity ?? 0) &- (old?.quantity ?? 0)
      guard change != 0 else { return }
      let contracts = Decimal.format(change, scale: Decimal.quantityScale)
      found.append(Entry("positionChanged", name(key.instrument), account: key.account, detail: "by \(contracts)"))
    }
    state.compare(ClearingTable.orders, with: later) { (key: OrderKey, old: OrderRecord?, new) in
      let kind = old == nil ? "orderPlaced" : new == nil ? "orderClosed" : "orderChanged"
      found.append(Entry(kind, "\(key.id)", account: (new ?? old)?.account))
    }
    state.compare(ClearingTable.triggers, with: later) { (key: OrderKey, old: TriggerRecord?, new) in
      let kind = old == nil ? "triggerPlaced" : new == nil ? "triggerClosed" : "triggerChanged"
      found.append(Entry(kind, "\(key.id)", account: (new ?? old)?.account))
    }
    return found
  }
}
