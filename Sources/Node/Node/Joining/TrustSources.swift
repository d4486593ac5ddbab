// Gathers what a node's files say about the true chain, for `LedgerConfirmation` to judge its ledger by (JOIN-2).

import Execution
import Platform
import Primitives
import Replica
import ServiceKit
import Sodium
import Threshold

struct TrustSources {
  private var found: LedgerConfirmation.Sources = LedgerConfirmation.Sources()
  /// Why the invitation beside the genesis cannot be used; nil if it can, has merely expired, or is absent.
  private var invitationFault: String?
  /// `ledger.group_key`, which release 0.6.0 asked some operators to set.
  private let configuredKey: PublicKey?

  /// Throws if the configuration contradicts the invitation.
  init(_ setup: NodeSetup) throws(ConfigurationError) {
    let (genesis, now) = (setup.genesis, Clock.wall)
    configuredKey = PublicKey(hex: setup.configuration.ledger.groupKey)
    let memory = TrustMemory.read(ledger: setup.configuration.node.home + "/ledger", chain: genesis.chain)
    (found.remembered, found.rememberedOrigin) = (memory?.point, memory?.origin)
    let path = InvitationFile.path(besideGenesis: setup.configuration.node.genesis)
    guard FileAccess.exists(path) else { return }
    do {
      let file = try InvitationFile(reading: path)
      let point = file.invitation.point
      guard !point.isExpired(at: now), point.chain != genesis.resume?.chain else { return }
      try file.check(chain: genesis.chain, at: now)
      found.invitation = point
    } catch {
      invitationFault = "\(error)"
    }
    if let configuredKey, let point = found.invitation, !point.groupKeys.contains(configuredKey) {
      throw setup.refusal(
        "ledger", "group_key",
        "the chain in \(path) has never had this group key: make sure that the invitation is the true network's, "
          + "and then remove this setting")
    }
  }

  var hasInvitation: Bool { found.invitation != nil }

  /// Whether a node without any state has something by which to check the one that it fetches.
  var canFetchState: Bool {
    [found.invitation, found.remembered].contains { $0?.isExpired(at: Clock.wall) == false }
  }

  var warnings: [String] {
    let obsolete =
      "ledger.group_key is obsolete, because retired validators can sign with that key too: "
      + "remove it, and give a new node an invitation (see `novation invite --help`)"
    return [invitationFault.map { "the invitation is ignored: \($0)" }, configuredKey.map { _ in obsolete }]
      .compactMap(\.self)
  }

  /// An operator who has given an invitation or a group key does not want the node to rely on the genesis alone.
  func sources(for state: LedgerState) -> LedgerConfirmation.Sources {
    let schedule = state.system.finalKeys
    let groupKeys = schedule.successions.map(\.succession.oldKey) + [schedule.active?.groupKey].compactMap(\.self)
    let lacksKey = configuredKey.map { !groupKeys.contains($0) } ?? false
    var sources = found
    sources.doubtsLedger = lacksKey || (invitationFault != nil && state.head == nil)
    return sources
  }

  /// Whether the verdict shows that a new invitation has yet to be met.
  func isInvitationPending(_ confirmation: LedgerConfirmation) -> Bool {
    found.hasNewInvitation && !confirmation.isConfirmed
  }
}

extension NodeSetup {
  /// Whether this node could get the chain from peers without a ledger. An invitation names peers that the genesis may lack, and
  /// stands in for the first state of a resumed chain (JOIN-5).
  public var canFetchChain: Bool { genesis.isFetchable || (try? TrustSources(self))?.hasInvitation == true }
}
