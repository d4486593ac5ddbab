// The parts that say what each account owns, without an engine around them.

public import Governance
public import Ledger
public import SealQueue

/// Load records into it through `list`, and read its tables. It needs no genesis and derives nothing, so it takes any
/// records, even those of a forged state.
public struct StoredParts: StateTables {
  public private(set) var portfolios: Portfolios = Portfolios()
  public private(set) var trading: Trading = Trading()
  public private(set) var defaults: DefaultManagement = DefaultManagement()
  public private(set) var governance: ValidatorGovernance = ValidatorGovernance()
  public private(set) var seals: EnvelopeQueue = EnvelopeQueue()

  public init() {}

  public mutating func list(_ visitor: inout some TableVisitor) {
    portfolios.list(&visitor)
    trading.list(&visitor)
    defaults.list(&visitor)
    governance.list(&visitor)
    seals.list(&visitor)
  }
}
