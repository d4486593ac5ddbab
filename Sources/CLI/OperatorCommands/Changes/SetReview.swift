// Objections to addresses, keys and names, and to what a change would make of the validator set.

import CommandKit
import Governance
import Node
import Platform
import Primitives

struct SetReview {
  private let roster: Roster

  init(_ roster: Roster) { self.roster = roster }

  func objections(toCommitteeChange change: ValidatorChange) -> Objections {
    var found = Objections()
    if let key = change.newKey { found = objections(toIdentityKey: key) }
    if let new = change.newcomer { found = found + objections(toName: new.name) + clashesWithStandbys(new) }
    if let former = change.rotation?.former, let member = roster.member(former), member.operatorKey == nil,
      !change.rotatesInPlace(among: roster.validators)
    {
      found = found + endOfAttestationKey(of: member)
    }
    if let address = Self.address(in: change), !change.rotatesInPlace(among: roster.validators) {
      found = found + objections(to: address, of: change.subject)
    }
    var after = roster.validators
    // A change that does not fit yet may follow another one, and the chain decides that.
    guard after.take(change) == nil else { return found }
    guard after != roster.validators else { return found + .warning("this changes nothing") }
    if case .address(let key, _, _) = change { found = found + stall(whileMoving: key) }
    return found + concentration(in: after)
  }

  func objections(toNominating new: Validator, version: ProtocolVersion) -> Objections {
    let found =
      objections(toIdentityKey: new.key) + objections(toName: new.name)
      + objections(to: new.address, of: nil)
    let concentration = SeatConcentration(of: roster.validators)
    let held = concentration.seats(sharing: \.operatorName, with: new).count
    guard held > 0, held >= concentration.seatsTolerated else { return found }
    let consequence =
      ProtocolRules(version: version).healsWithoutConcentrating
      ? "so this standby will not be given the seat of another operator"
      : "and before protocol version 5 this standby can still be given the seat of another operator"
    return found
      + .warning(
        """
        the operator \(printable(new.data.operatorName)) has \(held) of \(roster.seated.count) seats already, and the \
        network tolerates \(concentration.seatsTolerated) faulty, \(consequence)
        """)
  }

  // MARK: Keys

  func objections(toOperatorKey key: PublicKey, of identity: PublicKey) -> Objections {
    objections(toRoleKey: key) + (roster.member(identity).map(endOfAttestationKey) ?? Objections())
  }

  func objections(toRoleKey key: PublicKey) -> Objections {
    guard let user = roster.all.first(where: { $0.attestationKey == key }) else { return .toSigning(with: key) }
    return .refusal("this is the attestation key of \(user.name), which is meant to be on a server")
  }

  /// A key has one vote and one attestation, so two validators cannot share it (OPERATOR-2, ATTEST-2).
  private func objections(toIdentityKey key: PublicKey) -> Objections {
    guard let user = roster.all.first(where: { $0.operatorKey == key || $0.attestationKey == key }) else {
      return .toSigning(with: key)
    }
    let use = "this is the \(user.operatorKey == key ? "operator" : "attestation") key of \(user.name)"
    return .refusal("\(use), but a node needs a key of its own, which `novation init` makes")
  }

  /// ATTEST-3
  private func endOfAttestationKey(of member: Roster.Member) -> Objections {
    guard member.attestationKey != nil else { return Objections() }
    return .warning(
      "this ends the attestation key of \(member.name); name it again with `novation validator attestation-key set`")
  }

  // MARK: Names and addresses

  private static func address(in change: ValidatorChange) -> SocketAddressText? {
    switch change {
    case .address(_, let host, let port), .replaceKeyAndAddress(_, _, let host, let port):
      SocketAddressText(host: host, port: port)
    default: change.newcomer?.address
    }
  }

  /// - Parameter subject: The validator whose present address says nothing about the network, because it goes.
  private func objections(to address: SocketAddressText, of subject: PublicKey?) -> Objections {
    let kind = HostKind(address.host)
    let others = roster.validators.filter { $0.key != subject }.map { HostKind($0.host) }
    let isOneHost = others.allSatisfy { $0 == .loopback || $0 == .unspecified }
    let shown = printable(address.description)
    if let fault = kind.fault {
      // Dialling the unspecified address reaches the dialler's own host.
      guard kind == .unspecified, isOneHost else { return .refusal("the address \(shown) \(fault)") }
      return .warning("the address \(shown) works only while all validators are on one host")
    }
    if kind == .loopback, !isOneHost {
      return .refusal("\(shown) is a loopback address, which validators on other hosts reach only through a tunnel")
    }
    if kind == .privateAddress, !others.isEmpty, others.allSatisfy({ $0 == .publicAddress }) {
      return .warning("\(shown) is a private address, but all other validators have public ones")
    }
    return Objections()
  }

  private func objections(toName name: String) -> Objections {
    guard UInt(name) != nil else { return Objections() }
    return .refusal("the name \(printable(name)) is a number, which commands also read as a validator's index")
  }

  private func clashesWithStandbys(_ new: Validator) -> Objections {
    let blocked = roster.standbys.filter {
      $0.validator.key != new.key && ($0.validator.name == new.name || $0.validator.address == new.address)
    }
    return Objections(
      warnings: blocked.map {
        "the standby \($0.name) has this name or address, so it could not sit beside this validator"
      })
  }

  // MARK: The resulting set

  /// A move restarts a node but keeps its seat, so the node's safety check has no verdict on it (GUARD-2). An observer need not be
  /// connected to every validator, and therefore cannot tell.
  private func stall(whileMoving key: PublicKey) -> Objections {
    guard roster.seated.contains(where: { $0.health == "self" }), let moved = roster.member(key) else {
      return Objections()
    }
    let others = roster.seated.filter { $0.validator.key != key && ["self", "good"].contains($0.health) }
    guard others.count < roster.quorum else { return Objections() }
    return .warning("the set has no validator to spare, so the chain stalls while \(moved.name) restarts")
  }

  /// HEAL-2 binds only the rules, so a quorum may decide this.
  private func concentration(in after: [Validator]) -> Objections {
    let before = SeatConcentration(of: roster.validators).excessive
    let holdings = SeatConcentration(of: after).excessive.filter { !before.contains($0) }
    return Objections(
      warnings: holdings.map {
        let seats = ValidatorView.excess(of: $0.validators, canHaltChain: $0.canHaltChain)
        return printable("the operator \($0.operatorName) would have \(seats)")
      })
  }
}
