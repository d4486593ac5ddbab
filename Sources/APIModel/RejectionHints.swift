// What a trader can do about a refusal, where that is not plain from its reason.

public import Clearing

extension RejectionCode {
  /// Empty where nothing helps but another command.
  public var hint: String {
    switch self {
    case .insufficientMargin, .marginCall:
      "`novation query margin` shows what binds the equity; deposit, cancel orders or make positions smaller."
    case .badPrice, .badQuantity, .instrumentNotOpen:
      "`novation query instrument NAME` shows its tick, lot and state."
    case .unknownInstrument, .alreadyListed: "`novation query instrument` lists what is traded."
    case .outsideBand: "`novation query instrument NAME` shows the mark; come closer to it, or wait for the next price."
    case .unknownOrder: "`novation order list` shows what is open; a filled order stands in its receipt."
    case .stalePrice, .noMark, .degradedSurface:
      "Wait for the next prices; orders that make a position smaller are taken."
    case .tooLarge: "Make it smaller. For a delegated key the limits of its delegation count as well."
    case .notAuthorized: "Sign with the account's own key, or one that `novation key delegate` gave this right."
    case .duplicateClientId: "Nothing was done twice. Take another number for another command."
    case .nonceUsed, .expired, .nonceOutOfWindow:
      "Sign it anew, with this machine's clock right. A firm quote counts once, and until it expires."
    case .notReducing:
      "`novation query position NAME` shows what there is to close; open orders that would close it count as well."
    case .wouldCross: "Take a price on your side of the book, or leave out --post-only."
    case .cannotFill: "`novation book NAME` shows what there is; ask for less, or give another price."
    case .protected: "`novation query account NAME` shows what was used up, and until when quotes are refused."
    case .limitReached: "docs/spec/clearing.md, 'Limits', says how many there may be."
    case .dailyLimit: "What is left may be withdrawn after midnight UTC."
    case .badTime: "Give a time or height that is still to come, and not too far away; `novation status` shows both."
    case .badAmount: "`novation query account NAME` shows what there is; what is bonded or withdrawn is not in it."
    case .unknownAccount: "It exists from its first deposit on; a sub-account is opened by `novation account sub open`."
    case .wouldTrigger:
      "A stop to sell waits for the price to fall, a take-profit for it to rise; to buy it is the other way round."
    default: ""
    }
  }
}
