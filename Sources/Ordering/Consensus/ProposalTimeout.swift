// The tuned part of the proposal timer (TUNE-3 of docs/spec/protocol/tuning.md). Every other timer uses D as it is measured.

public import Primitives

/// What the proposal timer of CONS-1 uses in place of D, before back-off.
public enum ProposalTimeout: Hashable, Sendable {
  /// D itself.
  case measured
  case scaled(percent: Int64)
  case fixed(Instant)
}

extension Consensus {
  /// Consecutive views without finality after which the proposal timer is never shorter than an untuned one. From then on the
  /// liveness argument applies unchanged.
  private static let tunedViewsMax: UInt64 = 6

  /// D of the proposal timer, with back-off.
  public var proposalDelay: Instant {
    let wanted: Instant
    switch proposalTimeout {
    case .measured: return currentDelay
    case .scaled(let percent): wanted = (delay.base.multiplied(by: percent) ?? .max) / 100
    case .fixed(let time): wanted = time
    }
    let views: UInt64 = nonFinalViews
    let tuned: Instant = delay.backedOff(min(max(wanted, settings.delayMin), settings.delayMax), nonFinalViews: views)
    return views < Self.tunedViewsMax ? tuned : max(tuned, currentDelay)
  }
}
