// Works through a ledger's damage log: says what is new, fetches blocks again, and clears what has healed.

import Consensus
import Execution
import Ledger
import Logging
import Platform
import Primitives
import Storage
import Wire

/// Confined to the scrub's thread.
struct LedgerHealer {
  private struct Attempts {
    var failures: Int = 0
    var due: Instant = 0
    var isHopeless: Bool = false

    mutating func noteFailure() {
      failures += 1
      isHopeless = isHopeless || failures >= LedgerHealer.failuresMax
    }
  }

  /// It doubles with each failure, up to about four minutes.
  private static let retryPause: Instant = Duration64.second
  /// After about 15 seconds, those who wait for a block go on without it.
  private static let failuresMax: Int = 4

  private let host: ReplicaHost
  private let genesis: Genesis
  private let log: Logger
  private var attempts: [DamageLog.Site: Attempts] = [:]

  init(host: ReplicaHost, genesis: Genesis, log: Logger) { (self.host, self.genesis, self.log) = (host, genesis, log) }

  /// Blocks that are not worth waiting for. They are still asked for.
  var lostBlocks: Set<Height> { Set(attempts.filter(\.value.isHopeless).compactMap(\.key.height)) }

  /// Whether there is damage that is not expected to heal soon.
  var hasLastingDamage: Bool { attempts.values.contains(where: \.isHopeless) }

  /// Makes one attempt at each site that is due, lowest block first, as long as `pause` returns true.
  mutating func heal(pause: () -> Bool) throws {
    guard !host.store.damage.sites.isEmpty else { return }
    try admitNew()
    // Writing to a file whose structure is damaged could spread the damage.
    guard attempts[.file] == nil else {
      for site in attempts.keys { attempts[site]?.isHopeless = true }
      return
    }
    let (now, first) = (Clock.monotonic, try host.store.firstHeight() ?? 0)
    let due = attempts.filter { $0.value.due <= now || $0.key.height ?? .max < first }.keys
    var healed = 0
    for site in due.sorted(by: { $0.height ?? 0 < $1.height ?? 0 }) {
      guard pause() else { break }
      guard try heal(site) else { continue }
      host.scrubber.noteRepair()
      host.store.damage.clear(site)
      attempts[site] = nil
      healed += 1
    }
    if healed > 0 { log.notice("repaired damage", metadata: ["file": "\(host.store.path)", "places": "\(healed)"]) }
  }

  private mutating func admitNew() throws {
    let new = host.store.damage.sites.filter { attempts[$0.key] == nil }
    guard let message = new.values.min() else { return }
    log.error("found damage", metadata: ["damage": "\(message)", "places": "\(new.count)"])
    for site in new.keys { attempts[site] = Attempts() }
    for site in new.keys { try LedgerRepair(host.store).noteNeighbours(of: site) }
    for site in host.store.damage.sites.keys where attempts[site] == nil && site.height != nil {
      attempts[site] = Attempts()
    }
  }

  private mutating func heal(_ site: DamageLog.Site) throws -> Bool {
    let repair = LedgerRepair(host.store)
    var state = attempts[site] ?? Attempts()
    defer {
      state.due = Clock.monotonic + Self.retryPause << Instant(min(state.failures, 8))
      attempts[site] = state
    }
    if try repair.isHealed(site) { return true }
    // The disk may deliver the page next time, so it gets all its attempts even where nobody else can help.
    let isUnreadable = host.store.damage.isUnreadable(site)
    guard let height = site.height else {
      if isUnreadable { state.noteFailure() }
      return false
    }
    switch try host.scrubber.fetcher.fetch(height, through: host) {
    case .cutOff: return false
    case .alone: state.isHopeless = !isUnreadable
    case .lacking: break
    case .agreed(let copies):
      guard let copy = try? verified(copies, at: height) else { break }
      try repair.replace(
        copy.block, events: copy.events.isEmpty ? nil : copy.events,
        certificate: copy.certificate.isEmpty ? nil : copy.certificate)
      if try repair.isHealed(site) { return true }
    }
    state.noteFailure()
    return false
  }

  private func verified(_ copies: [BlockCopy], at height: Height) throws -> BlockCopy? {
    let header = copies.first.flatMap { try? WireReader.decode(Proposal.self, from: $0.block.proposal) }?.header
    let epoch = header?.epoch ?? genesis.committee.epoch
    guard let keys = try LedgerCertificate.committee(epoch, in: host.store, genesis: genesis)?.keys else { return nil }
    // VER-4: only version 1, whose headers have no extension, signs its votes differently.
    let rules: ProtocolRules = header?.extensionSlot == nil ? ProtocolRules(version: 1) : .newest
    return BlockCopy.merging(
      copies, committee: Committee(chain: host.store.chain, epoch: epoch, keys: keys, protocolRules: rules),
      groupKey: try LedgerCertificate.groupKey(at: height, in: host.store))
  }
}
