// What a trader's own command has to meet while a surface is carried: it is not refused as stale (CARRY-2), new option risk has its
// reserve (CARRY-3), and none is accepted on an overdue surface (CARRY-4).

import Clearing
import Primitives

/// A command with a single action, and the accounts just before it.
struct CarriedCommand {
  private let party: Party
  private let action: Action
  private let before: [Holdings]
  /// Each account's initial margin with its resting orders and the outage add-on. Only what raises this is new risk.
  private let needed: [Amount]

  /// Nil unless the command can need the reserve. No prices and no turns may come between this and the command.
  init?(before command: Command, _ holdings: [Holdings], _ prices: Prices, in venue: Venue) {
    guard prices.carriesAny, let party = Party(command.account), command.actions.count == 1,
      [.place, .placeInVolatility, .negotiate, .transferPositions, .withdraw, .transfer].contains(
        command.actions[0].tag)
    else { return nil }
    (self.party, action, before) = (party, command.actions[0], holdings)
    let isBilateral = Self.isBilateral(action)
    needed = Party.all.map { other in
      guard other == party || isBilateral, let margin = venue.read({ $0.account(other.id)?.margin }) else { return 0 }
      return margin.initial + margin.outageAddOn
    }
  }

  /// Both parties of such a trade are judged now. A resting order was judged when it arrived, perhaps before the outage.
  private static func isBilateral(_ action: Action) -> Bool {
    action.tag == .negotiate || action.tag == .transferPositions
  }

  func checkReserve(_ holdings: [Holdings], after events: [Event], _ prices: Prices, in venue: Venue, _ card: Scorecard)
  {
    // A stop order that fires is an order of its own, and its fills would be taken for this command's.
    guard !events.contains(where: { if case .triggerFired = $0.kind { true } else { false } }) else { return }
    for judged in Self.isBilateral(action) ? Party.all : [party] where !venue.isCollateralised(judged) {
      let (old, new) = (before[judged], holdings[judged])
      let options = new.held.filter(prices.isCarriedOption)
      guard old != new, !options.isEmpty else { continue }
      let (margin, equity) = (prices.margin(new), prices.equity(new))
      let opened = options.filter { new.lots[$0].signum() * (new.lots[$0] - old.lots[$0]) > 0 }
      let addsRisk =
        !opened.isEmpty && margin.initial > needed[judged] + new.grossLots
        && margin.maintenance > prices.margin(old).maintenance
      guard addsRisk || action.tag == .withdraw || action.tag == .transfer else { continue }

      let reserved = margin.initial + margin.initial / 4
      card.note(.carry, about: judged, 4, addsRisk, Self.isBilateral(action), value: reserved, of: equity)
      let detail = "\(judged) has \(dollars(equity)), and an initial margin of \(dollars(margin.initial))"
      if opened.contains(where: { addsRisk && prices.origin(of: $0) == .overdue }) {
        card.breach("CARRY-4: a \(action.tag) adds option risk on an overdue surface", detail)
      }
      if equity + new.grossLots < reserved {
        card.breach("CARRY-3: a \(action.tag) leaves carried options without their reserve", detail)
      }
    }
  }

  /// With every price fresh or carried, no trade is refused as stale. Nor is a payment, unless an index has had an outage (DOUBT-2).
  static func checkRefusals(of command: Command, _ outcome: TransactionOutcome, _ prices: Prices, _ card: Scorecard) {
    guard prices.carriesAny, prices.areAllFed else { return }
    for error in outcome.errors where error.code == .stalePrice && command.actions.indices.contains(Int(error.action)) {
      let action = command.actions[Int(error.action)]
      switch action.tag {
      case .place, .placeInVolatility, .negotiate, .transferPositions: break
      case .withdraw, .transfer: if prices.feedLog.mayBeInGrace(at: prices.time) { continue }
      default: continue
      }
      card.breach("CARRY-2: a \(action.tag) is refused as stale on a fresh index", command.text)
    }
  }
}
