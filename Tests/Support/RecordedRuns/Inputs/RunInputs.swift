// Everything that an engine is given in one run, and the driver that gives it again.
//
// A run with such inputs depends on no generator and on no model, so those need to know only the newest protocol versions.

public import Clearing
import Ledger
public import Primitives
import Wire

public struct RunInputs {
  public enum Step {
    case block(BlockInput)
    /// It prepares the market, and the recorder does not see it.
    case unseenBlock(BlockInput)
    /// It is applied and then rolled back.
    case abandonedBlock(BlockInput)
    /// An unseen block whose one transaction is a request to the port. The request opens a private book's pool.
    case poolOpening(BlockInput, PoolOpening)
    /// The engine is loaded again from the records of its tables.
    case restart
    /// From here on a block reviews this many accounts (WATCH-3).
    case reviewsPerBlock(Int)
  }

  /// The pool takes over positions and cash from its member.
  public struct PoolOpening {
    let pool: AccountID
    let member: AccountID
    let positions: [MovedPosition]
    let cash: Amount
  }

  let genesis: MarketGenesis
  let chain: Digest
  /// The version at the genesis. Upgrades are decided in the blocks.
  let version: ProtocolVersion
  let extraViews: ExtraViews?
  public var steps: [Step] = []

  public init(genesis: MarketGenesis, chain: Digest, version: ProtocolVersion, extraViews: ExtraViews? = nil) {
    self.genesis = genesis
    self.chain = chain
    self.version = version
    self.extraViews = extraViews
  }

  func play(_ recorder: Recorder) {
    var house = ClearingHouse(genesis: genesis, chain: chain, version: version)
    var result = BlockResult()
    house.sealGenesis(into: &result.changes)
    for step in steps where !recorder.hasDiverged {
      switch step {
      case .block(let block):
        house.apply(block, into: &result)
        house.releaseBlock()
        recorder.record(result, after: house, answers: extraViews?.answers(of: house) ?? [])
      case .unseenBlock(let block):
        house.apply(block, into: &result)
        house.releaseBlock()
      case .abandonedBlock(let block):
        house.apply(block, into: &result)
        house.rollbackBlock(into: &result.changes)
      case .poolOpening(let block, let opening):
        house.apply(block, into: &result) { step, port throws(Rejection) in
          guard case .request = step else { return }
          try port.openPool(opening.pool)
          try port.transfer(opening.positions, cash: opening.cash, from: opening.member, toPool: opening.pool)
        }
        house.releaseBlock()
      case .restart: house = house.reloaded()
      case .reviewsPerBlock(let count): house.workLimits = WorkLimits(reviewsPerBlock: count...count)
      }
    }
  }
}
