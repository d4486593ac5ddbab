public import Clearing
public import Interchain
public import Ledger

public struct LinkRegistry: StateTables {
  public init() {}
  public mutating func list(_ visitor: inout some TableVisitor) {}
  public var escrowed: Int128 { 0 }
  public mutating func run(
    _ request: InterchainRequest, from sender: InterchainSender, in context: InterchainContext, house: HousePort
  ) throws(Rejection) { throw Rejection(.notAuthorized) }
  public mutating func endBlock(in context: InterchainContext, house: HousePort) {}
}
