// Where an underlying's prices come from, as a node's status tells it (docs/spec/operations/monitoring.md).

import Platform
import Primitives

/// The network's forwards and volatilities of one underlying. Every node knows them, because they are part of the state.
public struct SurfaceStatus: Codable, Sendable {
  /// The time since a quorum last reported the expiry that has waited longest.
  public var ageSeconds: Int64
  /// The open expiries that have a surface.
  public var expiries: Int
  /// Those whose surface is carried (CARRY-2), whether or not it is overdue.
  public var carriedExpiries: Int
  /// Those that take no new option risk (CARRY-4).
  public var overdueExpiries: Int
  /// For how much longer the oldest carried surface takes new option risk. It is the whole of `surfaceCarrySeconds` while none is
  /// carried, and null before protocol version 5.
  @Nullable public var carryLeftSeconds: Int64?

  public init(ageSeconds: Int64, expiries: Int, carriedExpiries: Int, overdueExpiries: Int, carryLeftSeconds: Int64?) {
    self.ageSeconds = ageSeconds
    self.expiries = expiries
    self.carriedExpiries = carriedExpiries
    self.overdueExpiries = overdueExpiries
    self.carryLeftSeconds = carryLeftSeconds
  }
}

/// What a validator's own feeder says about its lines of the last three seconds. Nothing checks it, and no price
/// depends on it.
public struct FeederSources: Codable, Sendable {
  /// The venues behind the index. Null if the feeder names none.
  @Nullable public var indexSources: [String]?
  /// The live option venues. It is empty while the feeder uses a chain that it has kept, and null if the feeder does not tell.
  @Nullable public var optionSources: [String]?
  /// The age of the oldest option chain behind the surfaces that the feeder sends. Null if it does not tell.
  @Nullable public var surfaceAgeSeconds: Int64?

  public init(indexSources: [String]?, optionSources: [String]?, surfaceAgeSeconds: Int64?) {
    self.indexSources = indexSources
    self.optionSources = optionSources
    self.surfaceAgeSeconds = surfaceAgeSeconds
  }
}

extension UnderlyingStatus {
  /// For example, "index from coinbase, kraken; options from deribit, 4 s old; surface observed 1 s ago". Nil if nothing is known.
  /// The names are the node's, so a screen has to make the text printable.
  public var priceSummary: String? {
    let parts = [feeder?.indexSources.map { "index from \(Self.list($0))" }, optionSummary, surfaceSummary]
    let known = parts.compactMap(\.self)
    return known.isEmpty ? nil : known.joined(separator: "; ")
  }

  private var optionSummary: String? {
    let age = feeder?.surfaceAgeSeconds.map { "\(Self.duration($0)) old" }
    guard let sources = feeder?.optionSources else { return age.map { "option chain \($0)" } }
    return "options from \(Self.list(sources))" + (age.map { ", \($0)" } ?? "")
  }

  private var surfaceSummary: String? {
    guard let surface else { return nil }
    let observed = "observed \(Self.duration(surface.ageSeconds)) ago"
    guard surface.carriedExpiries > 0 else { return "surface \(observed)" }
    return "surface \(surface.overdueExpiries > 0 ? "overdue" : "carried"), last \(observed)"
  }

  private static func list(_ sources: [String]) -> String {
    sources.isEmpty ? "no live source" : sources.joined(separator: ", ")
  }

  private static func duration(_ seconds: Int64) -> String {
    HumanText.duration(seconds.multiplied(by: Duration64.second) ?? .max)
  }
}
