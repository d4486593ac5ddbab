// The bytes of a run's inputs. Committed files have this format, so it may gain a kind of step but must not change otherwise.
//
// The genesis and the transactions have the product's encodings. A block is written as the engine gets it, with the host's verdicts
// on signatures and sealed batches, for which the product has no encoding.

import Clearing
import Primitives
import SealQueue
public import Wire

extension RunInputs: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(genesis)
    writer.write(chain)
    writer.write(version)
    writer.write(extraViews)
    for step in steps { writer.write(step: step) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(
      genesis: try MarketGenesis(from: &reader), chain: try reader.readBytes32(), version: try reader.read(),
      extraViews: try reader.readOptional())
    while reader.remaining > 0 { steps.append(try reader.readStep()) }
  }
}

private enum StepTag: UInt8, WireByte {
  case block, unseenBlock, abandonedBlock, poolOpening, restart, reviewsPerBlock
}

private enum VerdictTag: UInt8, WireByte {
  case waiting, opened, abandoned
}

extension WireWriter {
  fileprivate mutating func write(step: RunInputs.Step) {
    switch step {
    case .block(let block): write(.block, block)
    case .unseenBlock(let block): write(.unseenBlock, block)
    case .abandonedBlock(let block): write(.abandonedBlock, block)
    case .poolOpening(let block, let opening):
      write(.poolOpening, block)
      write(opening.pool)
      write(opening.member)
      write(opening.positions)
      write(opening.cash)
    case .restart: write(StepTag.restart)
    case .reviewsPerBlock(let count):
      write(StepTag.reviewsPerBlock)
      write(count)
    }
  }

  private mutating func write(_ tag: StepTag, _ block: BlockInput) {
    precondition(block.membership.isEmpty && block.conduct == nil, "the format has no room for a committee's conduct")
    write(tag)
    write(block.height)
    write(block.timestamp)
    write(UInt32(block.transactions.count))
    for input in block.transactions { write(input: input) }
    write(block.leader)
    write(block.sealing.key)
    write(block.sealing.mayClose)
    write(verdict: block.sealing.verdict)
    write(block.detectsOutages)
  }

  private mutating func write(input: TransactionInput) {
    precondition(input.evidence == nil, "the format has no room for evidence")
    write(input.hash)
    write(input.transaction)
    write(input.signatureValid)
    write(input.isSealValid)
  }

  private mutating func write(verdict: BatchVerdict) {
    switch verdict {
    case .waiting: write(VerdictTag.waiting)
    case .abandoned: write(VerdictTag.abandoned)
    case .opened(let bodies):
      write(VerdictTag.opened)
      write(UInt32(bodies.count))
      for body in bodies {
        write(body != nil)
        if let body { write(bytes: body) }
      }
    }
  }
}

extension WireReader {
  fileprivate mutating func readStep() throws(WireError) -> RunInputs.Step {
    switch try StepTag(from: &self) {
    case .block: .block(try readBlock())
    case .unseenBlock: .unseenBlock(try readBlock())
    case .abandonedBlock: .abandonedBlock(try readBlock())
    case .poolOpening: .poolOpening(try readBlock(), try readPoolOpening())
    case .restart: .restart
    case .reviewsPerBlock: .reviewsPerBlock(try read())
    }
  }

  private mutating func readPoolOpening() throws(WireError) -> RunInputs.PoolOpening {
    try RunInputs.PoolOpening(
      pool: readBytes32(), member: readBytes32(), positions: readArray(limit: remaining), cash: read())
  }

  private mutating func readBlock() throws(WireError) -> BlockInput {
    var block = try BlockInput(height: read(), timestamp: read(), transactions: [])
    for _ in 0..<(try readCount(limit: remaining)) { block.transactions.append(try readInput()) }
    block.leader = try readOptional()
    block.sealing = try SealingInput(key: readOptional(), mayClose: readBool(), verdict: readVerdict())
    block.detectsOutages = try readBool()
    return block
  }

  private mutating func readInput() throws(WireError) -> TransactionInput {
    try TransactionInput(
      hash: readBytes32(), transaction: readBool() ? readUncheckedTransaction() : nil, signatureValid: readBool(),
      isSealValid: readBool())
  }

  private mutating func readVerdict() throws(WireError) -> BatchVerdict {
    switch try VerdictTag(from: &self) {
    case .waiting: return .waiting
    case .abandoned: return .abandoned
    case .opened:
      var bodies: [[UInt8]?] = []
      for _ in 0..<(try readCount(limit: remaining)) {
        bodies.append(try readBool() ? readBytes(limit: remaining) : nil)
      }
      return .opened(bodies)
    }
  }
}
