// The registry of actions: the first byte of each, and the protocol version that introduced it (VER-2 of docs/spec/protocol/versions.md).
//
// `tag`, encoding and execution switch over `Action`; `since` and decoding switch over `ActionTag`. None has a default, so an
// action that lacks any of them does not compile.

public import Primitives
public import Wire

public enum ActionTag: UInt8, CaseIterable, Sendable, WireByte {
  case place = 0
  case cancel = 1
  case amend = 2
  case deposit = 3
  case withdraw = 4
  case closeWithdrawal = 5
  case transfer = 6
  case observe = 7
  case list = 8
  case setState = 9
  case bid = 10
  case backstop = 11
  case fund = 12
  case quote = 13
  case protect = 14
  case lease = 15
  case createCombo = 16
  case negotiate = 17
  case delegate = 18
  case revoke = 19
  case proposeChange = 20
  case approveChange = 21
  case withdrawChange = 22
  case postBond = 23
  case releaseBond = 24
  case reportEvidence = 25
  case standby = 27
  case report = 28
  case trigger = 30
  case linked = 31
  case openSubAccount = 34
  case transferPositions = 35
  case acceptPositions = 36
  case setMarginMode = 40
  case placeInVolatility = 41
  case withdrawFromSource = 210
  case cancelWithdrawal = 211
  case attest = 212
  case setListingRule = 213
  case sealed = 214
  case swap = 215
  case link = 216
  case shard = 217
  case delivery = 218
  case book = 219
  case delegateUntilTime = 220
  case revokeAndCancel = 225
  case measure = 230

  /// Under an earlier version a transaction with this action does not decode. A new case of a nested enum states its own version
  /// in its decoder, with `WireReader.require(version:)`.
  public var since: ProtocolVersion {
    switch self {
    case .place, .cancel, .amend, .deposit, .withdraw, .closeWithdrawal, .transfer, .observe, .list, .setState, .bid,
      .backstop, .fund, .quote, .protect, .lease, .createCombo, .negotiate, .delegate, .revoke, .proposeChange,
      .approveChange, .withdrawChange, .postBond, .releaseBond, .reportEvidence, .standby, .report, .trigger, .linked,
      .openSubAccount, .transferPositions, .acceptPositions, .setMarginMode, .placeInVolatility, .withdrawFromSource,
      .cancelWithdrawal, .attest, .setListingRule:
      1
    case .sealed, .swap, .link, .shard, .delivery, .book: 2
    case .delegateUntilTime: 3
    case .revokeAndCancel: 4
    case .measure: 4
    }
  }
}

extension Action {
  public var tag: ActionTag {
    switch self {
    case .place: .place
    case .cancel: .cancel
    case .amend: .amend
    case .deposit: .deposit
    case .withdraw(_, _, let source): source == 0 ? .withdraw : .withdrawFromSource
    case .closeWithdrawal: .closeWithdrawal
    case .transfer: .transfer
    case .observe: .observe
    case .list: .list
    case .setState: .setState
    case .bid: .bid
    case .backstop: .backstop
    case .fund: .fund
    case .quote: .quote
    case .protect: .protect
    case .lease: .lease
    case .createCombo: .createCombo
    case .negotiate: .negotiate
    case .delegate(_, let time): time == nil ? .delegate : .delegateUntilTime
    case .revoke(_, let cancelsOrders): cancelsOrders ? .revokeAndCancel : .revoke
    case .proposeChange: .proposeChange
    case .approveChange: .approveChange
    case .withdrawChange: .withdrawChange
    case .standby: .standby
    case .report: .report
    case .trigger: .trigger
    case .linked: .linked
    case .postBond: .postBond
    case .releaseBond: .releaseBond
    case .reportEvidence: .reportEvidence
    case .openSubAccount: .openSubAccount
    case .transferPositions: .transferPositions
    case .acceptPositions: .acceptPositions
    case .placeInVolatility: .placeInVolatility
    case .setMarginMode: .setMarginMode
    case .cancelWithdrawal: .cancelWithdrawal
    case .attest: .attest
    case .setListingRule: .setListingRule
    case .measure: .measure
    case .sealed: .sealed
    case .port(let request):
      switch request.system {
      case .swap: .swap
      case .link: .link
      case .shard: .shard
      case .delivery: .delivery
      case .book: .book
      }
    }
  }
}
