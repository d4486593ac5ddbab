// What a committee key is for. Keys of different purposes share no ceremony, seed or secret.

public import Ledger
public import Wire

/// The raw value is the key of the purpose's state records, so it never changes.
public enum KeyPurpose: UInt8, CaseIterable, TableKey {
  /// SEAL-1: clients encrypt sealed orders to this key.
  case sealing = 1
  /// ASYNC-5: its shares name the leader of an election.
  case coin = 2

  /// The domain of its ceremony ids, to which every proof, mask and polynomial of a ceremony is bound.
  var ceremonyDomain: String {
    switch self {
    case .sealing: "novation/sealing-key-generation/v1"
    case .coin: "novation/coin-key-generation/v1"
    }
  }

  /// Whether a renewal fails unless every holder of the active key takes part. An election needs every correct validator, and
  /// opening a batch only f + 1.
  var renewalKeepsHolders: Bool { self == .coin }

  public var tableHash: Int { Int(rawValue) }

  public func encode(to writer: inout WireWriter) { writer.write(rawValue) }

  public init(from reader: inout WireReader) throws(WireError) {
    guard let purpose = KeyPurpose(rawValue: try reader.read()) else { throw reader.invalid("key purpose") }
    self = purpose
  }
}
