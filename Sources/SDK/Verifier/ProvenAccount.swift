// The members of an `AccountDocument` that its proof determines. Marks, margin and fees are not records, so it has none.

public import APIModel

public struct ProvenAccount: Decodable, Sendable {
  public struct Position: Decodable, Sendable {
    public let instrument: String
    public let quantity: String
    public let averagePrice: String
  }

  public let account: String
  public let balances: [String: String]
  /// Each entry is proven, but not that the list is complete. The same holds for `orders`.
  public let positions: [Position]
  public let orders: [OrderDocument]
}
