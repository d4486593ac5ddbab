// The address of a peer in a configuration file.

public import Platform
public import Primitives

/// Where a peer is reached: `validator index or public key in hex @ host : port`.
public struct Peer: Sendable, Equatable, CustomStringConvertible {
  public enum Identity: Sendable, Equatable {
    case index(ValidatorIndex)
    case key(PublicKey)
  }

  public var identity: Identity
  public var address: SocketAddressText

  public init(identity: Identity, address: SocketAddressText) {
    self.identity = identity
    self.address = address
  }

  /// Nil unless it is "2@10.0.0.3:7470", "KEYHEX@validator.example:7470" or "1@[fd00::1]:7470".
  public init?(_ text: String) {
    let parts = text.split(separator: "@", maxSplits: 1, omittingEmptySubsequences: false)
    guard parts.count == 2, let address = SocketAddressText(String(parts[1])) else { return nil }
    if let key = PublicKey(hex: String(parts[0])) {
      self.init(identity: .key(key), address: address)
    } else if parts[0].utf8.allSatisfy({ (0x30...0x39).contains($0) }), let index = ValidatorIndex(parts[0]) {
      self.init(identity: .index(index), address: address)
    } else {
      return nil
    }
  }

  public var description: String {
    switch identity {
    case .index(let index): "\(index)@\(address)"
    case .key(let key): "\(key.hex)@\(address)"
    }
  }
}
