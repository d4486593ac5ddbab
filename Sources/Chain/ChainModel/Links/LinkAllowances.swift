// LINK-8 and LINK-9: what a sponsor sets, and how much may still cross its link in each direction.

import ClearingModel
public import Primitives
public import Wire

/// A sponsor's terms on one of the two networks.
public struct LinkTerms: Hashable, Sendable, WireCodable {
  /// The daily allowance for packets from this network.
  public var outbound: Amount
  /// The daily allowance for packets to this network.
  public var inbound: Amount
  /// In millionths of an outbound packet's charge.
  public var feeRate: UInt32

  public init(outbound: Amount, inbound: Amount, feeRate: UInt32 = 0) {
    self.outbound = outbound
    self.inbound = inbound
    self.feeRate = feeRate
  }

  public var isValid: Bool {
    [outbound, inbound].allSatisfy { (0...Limits.maxTransfer).contains($0) } && feeRate <= LinkLimits.feeRateMax
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(outbound)
    writer.write(inbound)
    writer.write(feeRate)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    outbound = try reader.read()
    inbound = try reader.read()
    feeRate = try reader.read()
  }
}

public struct LinkAllowances: Hashable, Sendable, WireCodable {
  /// The sizes that both allowances will have from a block time on.
  public struct Raise: Hashable, Sendable, WireCodable {
    public let outbound: Amount
    public let inbound: Amount
    public fileprivate(set) var dueAt: Timestamp

    init(_ terms: LinkTerms, dueAt: Timestamp) {
      outbound = terms.outbound
      inbound = terms.inbound
      self.dueAt = dueAt
    }

    public func encode(to writer: inout WireWriter) {
      writer.write(outbound)
      writer.write(inbound)
      writer.write(dueAt)
    }

    public init(from reader: inout WireReader) throws(WireError) {
      outbound = try reader.read()
      inbound = try reader.read()
      dueAt = try reader.read()
    }
  }

  public package(set) var outbound: RefillingAllowance
  public package(set) var inbound: RefillingAllowance
  public private(set) var raise: Raise?

  package init(_ terms: LinkTerms, at now: Timestamp) {
    outbound = RefillingAllowance(perDay: terms.outbound, at: now)
    inbound = RefillingAllowance(perDay: terms.inbound, at: now)
  }

  package func isRaised(by terms: LinkTerms) -> Bool {
    terms.outbound > outbound.perDay || terms.inbound > inbound.perDay
  }

  /// Lowers at once and schedules what is higher. A pending raise keeps its time if it covers the new one.
  package mutating func set(_ terms: LinkTerms, at now: Timestamp) {
    var dueAt: Timestamp = now.saturatingAdding(LinkLimits.raiseDelay)
    if let raise, terms.outbound <= raise.outbound, terms.inbound <= raise.inbound { dueAt = raise.dueAt }
    raise = isRaised(by: terms) ? Raise(terms, dueAt: dueAt) : nil
    outbound.resize(to: min(outbound.perDay, terms.outbound), at: now)
    inbound.resize(to: min(inbound.perDay, terms.inbound), at: now)
  }

  package mutating func postponeRaise(by outage: Timestamp) {
    if let dueAt = raise?.dueAt { raise?.dueAt = dueAt.saturatingAdding(outage) }
  }

  package mutating func applyRaise(dueBy now: Timestamp) {
    guard let due = raise, due.dueAt <= now else { return }
    outbound.resize(to: due.outbound, at: due.dueAt)
    inbound.resize(to: due.inbound, at: due.dueAt)
    raise = nil
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(outbound)
    writer.write(inbound)
    writer.write(raise)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    outbound = try RefillingAllowance(from: &reader)
    inbound = try RefillingAllowance(from: &reader)
    raise = try reader.readOptional()
  }
}
