// What all nodes of a network agree on before its first block.

public import ClearingModel
public import Consensus
public import Governance
public import Primitives
import Sodium
public import Threshold
public import Wire

/// A validator as the genesis names it.
public struct GenesisValidator: Hashable, Sendable, WireCodable {
  /// For people; at most 64 bytes.
  public var name: String
  /// Ed25519 identity: signs votes and lanes; the session key is derived from it.
  public var key: PublicKey
  /// Where the others reach it: a host name or address, and a port.
  public var host: String
  public var port: UInt16
  public var data: OperatorData

  public init(name: String, key: PublicKey, host: String, port: UInt16, data: OperatorData = OperatorData()) {
    self.name = name
    self.key = key
    self.host = host
    self.port = port
    self.data = data
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(name)
    writer.write(key)
    writer.write(host)
    // No validator is at port 0, so one in front says that its operator's data follow. Without any the name of a chain stays.
    let isTold = data != OperatorData()
    if isTold { writer.write(UInt16(0)) }
    writer.write(port)
    if isTold { writer.write(data) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    name = try reader.readString(limit: 64)
    key = try reader.readBytes32()
    host = try reader.readString(limit: 253)
    port = try reader.read()
    data = OperatorData()
    guard port == 0 else { return }
    port = try reader.read()
    data = try OperatorData(from: &reader)
    guard data != OperatorData() else { throw reader.invalid("empty operator details") }
  }
}

/// The genesis of a network. Its hash is the chain id and stands for block 0.
public struct Genesis: Hashable, Sendable, WireCodable {
  /// For people; at most 64 bytes.
  public var name: String
  public var validators: [GenesisValidator]
  public var market: MarketGenesis
  /// Epochs and windows of key generation.
  public var keys: KeyScheduleSettings
  /// RESUME-3: the chain whose state this one begins with; nil for a market that is founded.
  public var resume: ResumePoint?
  /// RESUME-5: counts the resumptions from that state. Nil in a genesis from release 0.3.0 or earlier, which neither skips numbers
  /// nor holds payouts.
  public var resumeAttempt: UInt8?
  /// V10: of the protocol; what goes on from another chain has that chain's, and says 1 here.
  public var version: ProtocolVersion
  /// VER-8: parameters that start at another value than their initial one, ascending. Only from version 2 on.
  public var parameters: [ParameterValue]

  public init(
    name: String, validators: [GenesisValidator], market: MarketGenesis,
    keys: KeyScheduleSettings = KeyScheduleSettings(), resume: ResumePoint? = nil, version: ProtocolVersion? = nil,
    parameters: [ParameterValue] = []
  ) {
    self.name = name
    self.validators = validators
    self.market = market
    self.keys = keys
    self.resume = resume
    self.version = version ?? (resume == nil ? newestProtocolVersion : 1)
    self.parameters = parameters
  }

  /// VER-8: what the migration stores instead of the parameters' initial values. An epoch of another number of blocks than the
  /// default was chosen on purpose, and gets no minimum length in time.
  public var initialParameters: [ParameterValue] {
    parameters + (keys.epochBlocks == KeyScheduleSettings().epochBlocks ? [] : [ParameterValue(.epochSeconds, 0)])
  }

  /// Height of the block that stands for it.
  public var base: Height { resume.map { $0.height + 1 } ?? 0 }

  /// RESUME-3: the block that stands for it where that is not at height 0: notarised and final by definition.
  public var block: Proposal? {
    resume.map { Proposal.genesis(chain: chain, height: base, timestamp: $0.timestamp) }
  }

  /// The first committee of this chain. That of a resumed chain runs the version of its state, and this value then verifies only
  /// its state votes (VER-5).
  public var committee: Committee {
    Committee(
      chain: chain, epoch: resume?.committee ?? 0, keys: validators.map(\.key),
      protocolRules: ProtocolRules(version: version))
  }

  /// The validators as the state names them from the first block on.
  public var members: [Validator] {
    validators.map { Validator(name: $0.name, key: $0.key, host: $0.host, port: $0.port, data: $0.data) }
  }

  public var chain: Digest { Blake2b.hash(domain: "novation/genesis/v1", wireBytes) }

  public func encode(to writer: inout WireWriter) {
    writer.write(name)
    writer.write(validators)
    writer.write(market)
    writer.write(keys)
    // At the end and only where there is one: whatever was founded keeps its name.
    if let resume { writer.write(resume) } else if version != 1 { writer.write(version) }
    if resume != nil, let resumeAttempt { writer.write(resumeAttempt) }
    if !parameters.isEmpty { writer.write(parameters) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    name = try reader.readString(limit: 64)
    validators = try reader.readArray(limit: Limits.maxValidators)
    market = try MarketGenesis(from: &reader)
    keys = try KeyScheduleSettings(from: &reader)
    parameters = []
    // One of the two, told apart by its length: no version with parameters is as long as a resume point.
    if reader.remaining > 0, !(0...1).contains(reader.remaining - ResumePoint.encodedBytes) {
      (resume, version) = (nil, try reader.read())
      guard version != 1 else { throw reader.invalid("explicit default version") }
      guard reader.remaining > 0 else { return }
      parameters = try reader.readArray(limit: Parameter.allCases.count)
      guard !parameters.isEmpty else { throw reader.invalid("empty parameter list") }
    } else {
      (resume, version) = (reader.remaining > 0 ? try ResumePoint(from: &reader) : nil, 1)
      if reader.remaining > 0 { resumeAttempt = try reader.read(UInt8.self) }
    }
  }

  /// What is wrong with it, as a sentence; nil if a network can start from it.
  public func fault() -> String? {
    if name.isEmpty { return "the network has no name" }
    if validators.isEmpty { return "there are no validators; add them with `novation genesis add`" }
    if validators.map(\.key) != market.validators { return "the market's validators differ from the network's" }
    for (place, validator) in validators.enumerated() {
      if validator.host.isEmpty || validator.port == 0 { return "validator \(validator.name) has no address" }
      if !validator.data.isWithinBounds {
        return "an operator detail of validator \(validator.name) exceeds \(OperatorData.bytesMax) bytes"
      }
      // A rule that takes one of them out could not let it in again (V3).
      if let other = validators[..<place].first(where: { $0.host == validator.host && $0.port == validator.port }) {
        return "validators \(other.name) and \(validator.name) have the same address"
      }
      if Ed25519.agreementKey(of: validator.key) == nil {
        return "the key of validator \(validator.name) is not a valid Ed25519 key"
      }
    }
    if let resume, resume.height == 0 || resume.committee == 0 {
      return "resume.height and resume.committee must be above zero"
    }
    if resumeAttempt == 0 { return "resume.attempt must be from 1 to 255" }
    if version == 0 || (resume != nil && version != 1) {
      return "the protocol version is \(version), but must be at least 1, and omitted when resuming a chain"
    }
    if resume != nil, !market.accounts.isEmpty || !market.listings.isEmpty {
      return "a resumed chain takes its accounts and instruments from the exported state: remove them"
    }
    if !market.listingRules.isEmpty, !ProtocolRules(version: version).foundsWithListingRules {
      return resume == nil
        ? "listing rules need protocol version 3, but the genesis has version \(version)"
        : "a resumed chain takes its listing rules from the exported state: remove them"
    }
    if market.listings.contains(where: \.instrument.isPerpetual), !ProtocolRules(version: version).hasPerpetuals {
      return "perpetuals need protocol version 7, but the genesis has version \(version)"
    }
    if market.custody?.sources.isEmpty == true, resume == nil, !ProtocolRules(version: version).limitsLoneCustodian {
      return "custody limits without funding sources need protocol version 4, not \(version): remove that section"
    }
    if market.anchor != nil, !ProtocolRules(version: version).connectsNetworks {
      return "a shard needs protocol version 2, and cannot resume another chain"
    }
    return parametersFault ?? keys.fault() ?? market.fault()
  }

  private var parametersFault: String? {
    for (place, given) in parameters.enumerated() {
      let (name, since) = (given.parameter.name, given.parameter.terms.since)
      if resume != nil { return "a resumed chain takes the parameter \(name) from the exported state: remove it" }
      guard ProtocolRules(version: version).includes(since) else {
        return "the parameter \(name) needs protocol version \(since), but the genesis has version \(version)"
      }
      if place > 0, parameters[place - 1].parameter.rawValue >= given.parameter.rawValue {
        return "the parameter \(name) is repeated or out of order"
      }
      if let fault = given.fault { return "the parameter \(fault)" }
    }
    return nil
  }
}
