// The registry of actions: the first byte of each, and the protocol version that introduced it (VER-2 of docs/spec/protocol/versions.md).
//
// `tag`, encoding and execution switch over `Action`; `since` and decoding switch over `ActionTag`. None has a default, so an
// action that lacks any of them does not compile.

public import Primitives
public import Wire

/// `make docs` copies the comments of the cases into docs/spec/market/transactions.md, from where their links lead.
public enum ActionTag: UInt8, CaseIterable, Sendable, WireByte {
  /// - Fields: An [`order`](#orders)
  /// - Scope: trade
  case place = 0
  /// - Fields: A [`selector`](#cancels)
  /// - Scope: cancel
  case cancel = 1
  /// - Fields: `u8` 0 and the order id, or `u8` 1 and its client id, as a `u64`; the new remaining `quantity`, or 0 to
  ///   keep it; `price`
  /// - Scope: trade
  case amend = 2
  /// - Scope: operator
  case deposit = 3
  /// - Fields: `amount`; destination as `bytes`, 1 to 128
  /// - Scope: withdraw
  case withdraw = 4
  /// - Scope: operator
  case closeWithdrawal = 5
  /// - Fields: Receiving account as `bytes32`; `amount`
  /// - Scope: transfer
  case transfer = 6
  /// - Scope: operator
  case observe = 7
  /// - Scope: operator
  case list = 8
  /// - Scope: operator
  case setState = 9
  /// - Fields: Account in liquidation as `bytes32`; share of its positions in parts per million as `i64`; least reward
  ///   as `amount`
  /// - Scope: owner
  case bid = 10
  /// - Fields: Most maintenance margin to take over in one turn as `amount`; 0 resigns
  /// - Scope: owner
  case backstop = 11
  /// - Fields: `amount` to pay into the default fund; negative to take out
  /// - Scope: owner
  case fund = 12
  /// - Fields: [`list<quote>`](#market-making), at most 512 in a transaction
  /// - Scope: trade
  case quote = 13
  /// - Fields: [Protection limits](#market-making)
  /// - Scope: trade; cancel if none is set
  case protect = 14
  /// - Fields: [`span`](#market-making), at most 24 hours; 0 ends the signing key's lease
  /// - Scope: trade
  case lease = 15
  /// - Fields: [`list<leg>`](#combos-and-firm-quotes), 2 to 8
  /// - Scope: trade
  case createCombo = 16
  /// - Fields: A list of pairs: a [firm quote](#combos-and-firm-quotes) and the `quantity` to take. At most 8 in a
  ///   transaction
  /// - Scope: trade
  case negotiate = 17
  /// - Fields: [Delegation terms](#delegations-and-position-transfers)
  /// - Scope: owner
  case delegate = 18
  /// - Fields: The delegated key as `bytes32`
  /// - Scope: owner
  case revoke = 19
  /// - Scope: operator
  case proposeChange = 20
  /// - Scope: operator
  case approveChange = 21
  /// - Scope: operator
  case withdrawChange = 22
  /// - Scope: operator
  case postBond = 23
  /// - Scope: operator
  case releaseBond = 24
  /// - Scope: operator
  case reportEvidence = 25
  /// - Scope: operator
  case standby = 27
  /// - Scope: operator
  case report = 28
  /// - Fields: A [`trigger`](#triggers)
  /// - Scope: trade
  case trigger = 30
  /// - Fields: `u8` 0 for one-cancels-other or 1 for one-triggers-other; `optional<order>`; `list<trigger>`, 1 or 2
  /// - Scope: trade
  case linked = 31
  /// - Fields: Its number as `u8`, 1 to 32
  /// - Scope: owner
  case openSubAccount = 34
  /// - Fields: A [position transfer](#delegations-and-position-transfers) that names the receiver
  /// - Scope: owner
  case transferPositions = 35
  /// - Fields: A position transfer that names the sender; the deadline as `time`
  /// - Scope: owner
  case acceptPositions = 36
  /// - Fields: `u8` 0 for standard or 1 for fully collateralised
  /// - Scope: owner
  case setMarginMode = 40
  /// - Fields: An `order`, whose price is ignored; annual volatility in millionths as `i64` (65 % is 650000)
  /// - Scope: trade
  case placeInVolatility = 41
  /// - Fields: As `withdraw`, then a `u8` index in `custody.sources` of `/v1/genesis`. For index 0 use `withdraw`
  /// - Scope: withdraw
  case withdrawFromSource = 210
  /// - Fields: The withdrawal's number as `u64`
  /// - Scope: withdraw
  case cancelWithdrawal = 211
  /// - Scope: operator
  case attest = 212
  /// - Scope: operator
  case setListingRule = 213
  /// - Fields: The sealing key as `bytes32`; the payload as `bytes`. See [Sealed orders](#sealed-orders)
  /// - Scope: That of its contents
  case sealed = 214
  /// - Fields: A [swap action](../networks/swaps.md#bytes) as `bytes`. See [the
  ///   limits](#swaps-links-shards-and-private-books)
  /// - Scope: owner
  case swap = 215
  /// - Fields: A [link action](../networks/links.md#bytes) as `bytes`
  /// - Scope: owner
  case link = 216
  /// - Fields: A [shard action](../networks/shards.md#bytes) as `bytes`
  /// - Scope: owner
  case shard = 217
  /// - Fields: A [delivery](../networks/shards.md#bytes) from the anchor to a shard, as `bytes`
  /// - Scope: owner
  case delivery = 218
  /// - Fields: An action of a [private book](private-books.md#bytes) as `bytes`
  /// - Scope: owner
  case book = 219
  /// - Fields: Delegation terms; the `time` from which the key is refused
  /// - Scope: owner
  case delegateUntilTime = 220
  /// - Fields: The delegated key as `bytes32`. It also cancels the key's orders (KEY-2)
  /// - Scope: owner
  case revokeAndCancel = 225
  /// - Scope: operator
  case measure = 230
  /// - Fields: As `amend`, but the `quantity` is the order's new total, with what has been filled. A total that is filled
  ///   already cancels the order (AMEND-1)
  /// - Scope: trade
  case amendToTotal = 231
  /// - Fields: The order or trigger as in `amend`; `bool`, whether the `quantity` is a total; `quantity`; `optional<price>`;
  ///   the trigger's level as `optional<price>`. With a price and no level, use `amend` or `amendToTotal` (AMEND-2)
  /// - Scope: trade
  case amendNamed = 232
  /// - Scope: operator
  case declareVersion = 233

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
    case .amendToTotal: 6
    case .amendNamed, .declareVersion: 7
    }
  }
}

extension Action {
  public var tag: ActionTag {
    switch self {
    case .place: .place
    case .cancel: .cancel
    case .amend(let amendment): amendment.tag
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
    case .declareVersion: .declareVersion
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
