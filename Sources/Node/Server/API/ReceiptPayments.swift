// The amount and the account of each action that moves money. Most actions state both. The others name only a withdrawal, a
// lock or a shard, and the block's events have the rest.

import APIModel
import ChainModel
import Clearing
import Interchain
import Platform
import Primitives
import Shards
import Statements

struct ReceiptPayments {
  private struct Payment {
    let kind: PaymentDocument.Kind
    let amount: Amount
    let account: AccountID
    let recipient: AccountID?

    init(_ kind: PaymentDocument.Kind, _ amount: Amount, _ account: AccountID, to recipient: AccountID? = nil) {
      self.kind = kind
      self.amount = amount
      self.account = account
      self.recipient = recipient
    }
  }

  private enum Source {
    case stated(Payment)
    case recorded(([Event]) -> Payment?)
    /// A payout that still waits for its quorum has no event, but its withdrawal is still open.
    case withdrawal(UInt64, PaymentDocument.Kind)
  }

  private var sources: [(action: Int, source: Source)] = []

  /// Nil unless the transaction executed an action that moves money.
  init?(_ outcome: TransactionOutcome, of transaction: Transaction?) {
    guard outcome.status == .executed, let transaction else { return nil }
    for (index, action) in transaction.actions.enumerated() {
      guard let source = Self.source(of: action, in: transaction),
        !outcome.errors.contains(where: { Int($0.action) == index })
      else { continue }
      sources.append((index, source))
    }
    if sources.isEmpty { return nil }
  }

  var needsEvents: Bool {
    sources.contains { if case .stated = $0.source { false } else { true } }
  }

  /// The numbers of the withdrawals that `documents` can use.
  var withdrawalNumbers: [UInt64] {
    sources.compactMap { if case .withdrawal(let number, _) = $0.source { number } else { nil } }
  }

  /// Leaves out a payment whose amount is not known, and is nil if none is left.
  func documents(events: [Event], openWithdrawals: [UInt64: WithdrawalRecord] = [:]) -> [PaymentDocument]? {
    let found = sources.compactMap { action, source -> PaymentDocument? in
      let payment: Payment? =
        switch source {
        case .stated(let payment): payment
        case .recorded(let find): find(events)
        case .withdrawal(let number, let kind):
          Self.closing(of: number, as: kind, in: events)
            ?? openWithdrawals[number].map { Payment(kind, $0.amount, $0.account) }
        }
      return payment.map {
        PaymentDocument(
          action: action, kind: $0.kind, amount: money($0.amount), account: $0.account.hex, recipient: $0.recipient?.hex
        )
      }
    }
    return found.isEmpty ? nil : found
  }

  // MARK: Accounts and custody

  private static func source(of action: Action, in transaction: Transaction) -> Source? {
    let sender = transaction.account
    switch action {
    case .deposit(let deposit): return booking(deposit.amount, deposit.account)
    case .attest(let attestation): return source(of: attestation)
    case .withdraw(let amount, _, _): return .stated(Payment(.withdrawal, amount, sender))
    case .cancelWithdrawal(let number): return .withdrawal(number, .cancelledWithdrawal)
    case .closeWithdrawal(let number, let paid): return .withdrawal(number, paid ? .payout : .refusedPayout)
    case .transfer(let recipient, let amount): return .stated(Payment(.transfer, amount, sender, to: recipient))
    case .transferPositions(let transfer):
      return .stated(Payment(.positionTransfer, transfer.cash, sender, to: transfer.account))
    case .fund(let amount):
      return .stated(Payment(amount < 0 ? .fundWithdrawal : .fundContribution, unsigned(amount), sender))
    case .postBond(let amount): return .stated(Payment(.bond, amount, sender))
    case .releaseBond(let amount): return .stated(Payment(.bondRelease, amount, sender))
    case .port(let request): return source(of: request, in: transaction)
    default: return nil
    }
  }

  private static func source(of attestation: Attestation) -> Source? {
    if case .payment(let number, let paid) = attestation { return .withdrawal(number, paid ? .payout : .refusedPayout) }
    guard case .deposit(let source, _, let account, let amount) = attestation else { return nil }
    if Int(source) < CustodyTerms.maxSources { return booking(amount, account) }
    let step = ReconciliationStep(attestation)
    if case .payout? = step { return .stated(Payment(.payout, amount, account)) }
    return step == .finish ? nil : .stated(Payment(.correction, amount, account))
  }

  private static func booking(_ amount: Amount, _ account: AccountID) -> Source {
    .stated(Payment(amount < 0 ? .reversal : .deposit, unsigned(amount), account))
  }

  private static func closing(of number: UInt64, as kind: PaymentDocument.Kind, in events: [Event]) -> Payment? {
    for event in events {
      if case .withdrawalClosed(number, let account, let amount, _) = event.kind {
        return Payment(kind, amount, account)
      }
    }
    return nil
  }

  private static func unsigned(_ amount: Amount) -> Amount { Amount(clamping: amount.magnitude) }

  // MARK: Swaps, links, shards and private books

  private static func source(of request: PortRequest, in transaction: Transaction) -> Source? {
    let sender = transaction.account
    return switch request.system {
    case .swap: (try? request.decode(SwapAction.self)).map { source(of: $0, from: sender) }
    case .link: (try? request.decode(LinkAction.self)).flatMap { source(of: $0, from: sender) }
    case .shard:
      (try? request.decode(ShardAction.self)).flatMap { source(of: $0, from: sender, key: transaction.signer) }
    case .book: (try? request.decode(BookAction.self)).flatMap { source(of: $0, from: sender) }
    case .delivery: nil
    }
  }

  private static func source(of action: SwapAction, from sender: AccountID) -> Source {
    switch action {
    case .lock(let recipient, _, let amount, _): .stated(Payment(.swapLock, amount, sender, to: recipient))
    case .claim(let owner, let hash, _):
      .recorded { events in
        // The escrow pays the recipient in the event before.
        for (release, claim) in zip(events, events.dropFirst()) {
          guard case .interchain(let event) = claim.kind, event.kind == .swapClaimed, event.subject == hash,
            isAccount(event.account, of: owner), case .transfer(_, let recipient, _) = release.kind
          else { continue }
          return Payment(.swapClaim, event.amount, event.account, to: recipient)
        }
        return nil
      }
    case .refund(let owner, let hash):
      recorded(.swapRefunded, as: .swapRefund) { $0.subject == hash && isAccount($0.account, of: owner) }
    }
  }

  private static func source(of action: LinkAction, from sender: AccountID) -> Source? {
    switch action {
    case .open(let account, _, _), .openAs(_, let account, _, _):
      recorded(.linkOpened, as: .linkFee, for: sender) { $0.account == account }
    case .send(let transfer): .stated(Payment(.linkTransfer, transfer.amount, sender, to: transfer.recipient))
    case .concede(let link, let number):
      recorded(.packetConceded, as: .linkConcession) { $0.subject == link && $0.number == number }
    case .collect(let parcel):
      .recorded { events in
        let cash = CashMovement.all(in: events).filter { $0.kind == .transfers && $0.from == parcel && $0.to == sender }
        let amount = cash.reduce(Amount(0)) { $0.saturatingAdding($1.amount) }
        return events.isEmpty ? nil : Payment(.parcelCollection, amount, parcel, to: sender)
      }
    default: nil
    }
  }

  private static func source(of action: ShardAction, from sender: AccountID, key: PublicKey) -> Source? {
    func payment(by shard: Digest, to owner: AccountID) -> Source {
      recorded(.shardPaid, as: .shardPayment) { $0.subject == shard && $0.account == owner }
    }
    let main = AccountID(key)
    switch action {
    case .deposit(_, let amount): return .stated(Payment(.shardDeposit, amount, sender, to: main))
    case .sendHome(let amount): return .stated(Payment(.shardWithdrawal, amount, sender))
    case .force(_, let number, .sendHome(let amount)):
      return .stated(Payment(.shardWithdrawal, amount, number == 0 ? main : AccountID(subAccount: number, of: main)))
    case .bond(let shard):
      return recorded(.shardBondPosted, as: .shardBond, for: sender) { $0.subject == shard && $0.account == main }
    case .unbond(let shard):
      return recorded(.shardBondReleased, as: .shardBondRelease) { $0.subject == shard && $0.account == main }
    case .challenge(let id):
      return recorded(.checkpointChallenged, as: .challengeStake) { $0.subject == id.shard && $0.account == sender }
    case .claim(let claim): return payment(by: claim.shard, to: claim.owner)
    case .exit(let claim): return payment(by: claim.shard, to: claim.payout.owner)
    default: return nil
    }
  }

  private static func source(of action: BookAction, from sender: AccountID) -> Source? {
    switch action {
    case .deposit(_, _, let amount): .stated(Payment(.seatDeposit, amount, sender))
    case .fund(_, let amount): .stated(Payment(.poolFunding, amount, sender))
    case .hedge(_, let transfer): .stated(Payment(.poolHedge, transfer.cash, sender))
    case .open(let book, let seat, _, _), .claim(let book, let seat, _):
      .recorded { events in
        for event in events {
          guard case .privateBook(let opening) = event.kind, [.seatOpened, .seatClaimed].contains(opening.kind),
            opening.book == book, opening.seat == seat
          else { continue }
          return Payment(.seatClaim, opening.amount, opening.account)
        }
        return nil
      }
    default: nil
    }
  }

  /// The amount of the first matching event. The account is the event's too, unless one is given.
  private static func recorded(
    _ wanted: InterchainEvent.Kind, as kind: PaymentDocument.Kind, for account: AccountID? = nil,
    where matches: @escaping (InterchainEvent) -> Bool
  ) -> Source {
    .recorded { events in
      for event in events {
        guard case .interchain(let found) = event.kind, found.kind == wanted, matches(found) else { continue }
        return Payment(kind, found.amount, account ?? found.account)
      }
      return nil
    }
  }

  private static func isAccount(_ account: AccountID, of owner: AccountID) -> Bool {
    account == owner || (1...Limits.maxSubAccounts).contains { AccountID(subAccount: $0, of: owner) == account }
  }
}
