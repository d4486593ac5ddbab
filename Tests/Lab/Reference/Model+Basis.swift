// How far an expiry's forward may move against its index: BASIS-1 and BASIS-3.

import Clearing
import Primitives

/// An expiry's last trusted forward with its index, and the forward that was reported last.
struct KeptBasis {
  var marketTime: Timestamp
  var index: Price
  var forward: Price
  var reported: Price
}

/// What a run has reached of these rules, so that a test can tell that its commands were not too tame.
public enum BasisCase: CaseIterable, Sendable {
  /// BASIS-1: a round waited for its index, completed after a later one, or was the first of an expiry that somebody held.
  case waited, late, startedAtZero
  /// BASIS-1: the basis moved as far as it may, or held still because the index moved or the forward was repeated.
  case trailed, heldForIndex, heldForRepeat
  /// Version 6 only: a forward did not bear out a gap of its index, or a gap stopped short at a forward that was there before.
  case contradicted, stoppedShort
  /// BASIS-3: a basis was too large for the time until the settlement window.
  case converged
}

extension Model {
  private mutating func reach(basis reached: BasisCase) { basisCases[reached, default: 0] += 1 }

  /// The round that a series completes if a quorum has spoken of `round`. An expiry is never ahead of its index.
  mutating func roundBesideIndex(_ round: Round, of series: Series) -> Round? {
    guard series.expiry > 0 else { return round }
    let indexRound = state.feeds[Series(underlying: series.underlying)]?.round
    if let indexRound, indexRound >= round { return round }
    reach(basis: .waited)
    return indexRound
  }

  /// The record of an expiry with the forward that its marks use.
  mutating func bounded(_ reported: Feed, of series: Series) -> Feed {
    guard series.expiry > 0,
      let latest = state.feeds[Series(underlying: series.underlying)]
    else { return reported }
    var index = latest.price
    if reported.time < latest.time,
      let then = state.history[series.underlying]?.last(where: { $0.round <= reported.round })
    {
      index = then.price
      reach(basis: .late)
    }
    let kept = state.bases[series] ?? firstBasis(of: series, index: index, at: reported.marketTime)

    var forward = kept.map { stepped($0, towards: reported, index: index, expiry: series.expiry) } ?? reported.price
    let seconds = max(0, (series.expiry - reported.marketTime) / Self.second - 1_800)
    let widest = Int128(index) * Int128(seconds) / 100_000
    if Int128(abs(forward - index)) > widest {
      forward = index + (forward - index).signum() * Price(widest)
      reach(basis: .converged)
    }

    var feed = reported
    if isInDoubt(latest) { feed.confidence = min(feed.confidence, latest.confidence) }
    var isContradicted = false
    if !protocolRules.forwardsFollowGaps, let kept, abs(forward - reported.price) > 2_000,
      abs(index - kept.index) - 1_000 > kept.index / 25,
      abs(reported.price - kept.reported) < abs(reported.price - (kept.reported + forward - kept.forward))
    {
      isContradicted =
        reported.marketTime <= kept.marketTime + 60 * genesis.clockRate * Self.second
        && abs(reported.price - kept.forward) < abs(reported.price - forward)
      // On its way back from the result, the forward stops at the first of these three, if all lie on that side.
      let stops = [reported.price, index, kept.forward]
      if isContradicted {
        (feed.price, feed.confidence) = (kept.forward, 0)
        reach(basis: .contradicted)
      } else if stops.allSatisfy({ $0 < forward }) || stops.allSatisfy({ $0 > forward }) {
        forward = stops.min { abs($0 - forward) < abs($1 - forward) } ?? forward
        reach(basis: .stoppedShort)
      }
    }
    if !isContradicted, abs(forward - reported.price) > 2_000 { feed.price = forward }
    state.bases[series] = kept
    state.bases[series]?.reported = reported.price
    if !isInDoubt(feed) {
      state.bases[series] = KeptBasis(
        marketTime: feed.marketTime, index: index, forward: forward, reported: reported.price)
    }
    return feed
  }

  /// The basis of the present marks, for an expiry that has none stored. Nil if it may start at the reported one.
  private mutating func firstBasis(of series: Series, index: Price, at time: Timestamp) -> KeptBasis? {
    guard let last = state.feeds[series] else {
      let isHeld = state.positions.values.joined().contains { $0.key.series == series && $0.value.quantity != 0 }
      guard isHeld else { return nil }
      reach(basis: .startedAtZero)
      return KeptBasis(marketTime: time, index: index, forward: index, reported: index)
    }
    let round = isCarried(series) ? Round((last.time - genesis.time) / Self.second) : last.round
    guard !isInDoubt(last), let then = state.history[series.underlying]?.first(where: { $0.round == round }) else {
      return nil
    }
    return KeptBasis(marketTime: last.marketTime, index: then.price, forward: last.price, reported: last.price)
  }

  /// BASIS-1
  private mutating func stepped(_ kept: KeptBasis, towards reported: Feed, index: Price, expiry: Timestamp) -> Price {
    let limit = Int128(Self.maxPrice)
    var basis = min(limit, Int128(index) * Int128(kept.forward - kept.index) / Int128(kept.index))
    if reported.marketTime >= expiry || kept.marketTime >= expiry {
      basis = 0
    } else if reported.marketTime > kept.marketTime {
      basis = basis * Int128(expiry - reported.marketTime) / Int128(expiry - kept.marketTime)
    }
    let moved = Price(min(limit, max(1_000, Int128(index) + basis)))
    if abs(index - kept.index) - 1_000 > kept.index * genesis.clockRate / 1_000 {
      reach(basis: .heldForIndex)
      return moved
    }
    if reported.price == kept.reported, index != kept.index {
      reach(basis: .heldForRepeat)
      return moved
    }
    let most = index * genesis.clockRate / 1_000
    guard abs(reported.price - moved) > most else { return reported.price }
    reach(basis: .trailed)
    return reported.price > moved ? moved + most : moved - most
  }
}
