// The validators that `network.peers` names, and where it says to find them.
//
// An entry names a key, but means a seat. So when a validator rotates its key in place, its gateways go on dialling it, and the
// other validators keep the private address that they have for it.

public import Governance
public import Primitives

public struct ChosenPeers: Sendable {
  private var addresses: [PublicKey: (host: String, port: Int)]
  /// The validators that an observer dials.
  private var fed: Set<PublicKey>
  /// JOIN-4: this observer has no session with any other validator, even if it names none of the present ones.
  private(set) var isExclusive: Bool = false

  public init(addresses: [PublicKey: (host: String, port: Int)], fed: Set<PublicKey>) {
    self.addresses = addresses
    self.fed = fed
  }

  public func address(of member: Validator) -> (host: String, port: Int) {
    addresses[member.key] ?? (member.host, Int(member.port))
  }

  /// Whether an observer dials this validator. If it names none of the present ones, it dials them all.
  public func feeds(from member: Validator, among members: [Validator]) -> Bool {
    fed.contains(member.key) || (!isExclusive && !members.contains { fed.contains($0.key) })
  }

  public func names(_ validator: Validator) -> Bool { fed.contains(validator.key) }

  /// From now on only these validators count, whatever committee the node believes in. An address that was given for one stays.
  public mutating func keep(to validators: [Validator]) {
    for validator in validators { addresses[validator.key] = address(of: validator) }
    (fed, isExclusive) = (Set(validators.map(\.key)), true)
  }

  /// Passes each entry whose key has left to the member that has the same name and address as that key had in `earlier`, or else
  /// to the member at the entry's own address.
  public mutating func follow(from earlier: [Validator], to members: [Validator]) {
    // A retired validator may have had the same address as one of these.
    guard !isExclusive else { return }
    let left = addresses.keys.filter { key in !members.contains { $0.key == key } }.sorted()
    for member in members where addresses[member.key] == nil {
      let namesake = earlier.first { $0.name == member.name && $0.host == member.host && $0.port == member.port }
      let former =
        left.first { $0 == namesake?.key }
        ?? left.first { addresses[$0]?.host == member.host && addresses[$0]?.port == Int(member.port) }
      guard let former else { continue }
      addresses[member.key] = addresses[former]
      if fed.contains(former) { fed.insert(member.key) }
    }
  }
}
