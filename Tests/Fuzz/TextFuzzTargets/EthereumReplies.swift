// What the vault's attester reads from an Ethereum node: blocks, errors and the vault's report.

import Client
import Ethereum
import FuzzTargets
import Primitives

extension FuzzTarget {
  static let ethereum: [FuzzTarget] = [
    FuzzTarget("ethereum-reply", seeds: { replySeeds.map { Array($0.utf8) } }, run: readReply),
    FuzzTarget("vault-report", seeds: { [report] }, run: readReport),
  ]

  /// The report of a vault with six deposits, asked for those from number 5 on and for two withdrawals.
  private static var report: [UInt8] {
    let hash = ABIValue.word(Array(1...32))
    let address = ABIValue.number(0xabcdef)
    let network: [ABIValue] = [hash, hash]
    let terms = [.number(1)] + network + [.number(0), address, address, hash, .number(600), .number(604_800)]
    let changes = [.number(0), .number(0)] + network + [.number(9), address, .number(1_800_000_000)]
    let figures = [9, 8, 70, 20, 6, 30].map(ABIValue.number)
    let deposits = [10, 20].map { ABIValue.tuple([hash, .number($0)]) }
    let progress: [ABIValue] = [.word(Array(repeating: 0xff, count: 32)), .number(1_800_000_000)]
    let bytes = ABIValue.tuple([.tuple(terms + changes + figures), .array(deposits), .array(progress)]).encoded
    precondition((try? VaultReport(bytes, firstDeposit: 5, withdrawalCount: 2)) != nil, "the seed is no report")
    return bytes
  }

  private static var replySeeds: [String] {
    let hash = EthereumRPC.text(of: Array(1...32))
    let reason = EthereumRPC.text(of: ABIValue.call("Error(string)", [.bytes(Array("too late".utf8))]))
    return [
      #"{"jsonrpc":"2.0","id":1,"result":{"hash":"\#(hash)","number":"0x1b4","timestamp":"0x6b49d200","uncles":[]}}"#,
      #"{"jsonrpc":"2.0","id":1,"result":"\#(EthereumRPC.text(of: report))"}"#,
      #"{"jsonrpc":"2.0","id":1,"result":null}"#,
      #"{"jsonrpc":"2.0","id":1,"error":{"code":3,"message":"execution reverted: too late","data":"\#(reason)"}}"#,
      #"{"jsonrpc":"2.0","id":null,"error":{"code":-32000,"message":"finalized block not found\u001b"}}"#,
    ]
  }

  @Sendable private static func readReply(_ body: [UInt8]) {
    if let block = try? EthereumRPC.block(status: 200, body: body) {
      precondition(block.seconds >= 0 && block.seconds.multiplied(by: Duration64.second) != nil, "an impossible time")
    }
    do {
      readReport(try EthereumRPC.callResult(status: 200, body: body))
    } catch {
      switch error {
      case .refused(let text), .reverted(let text?), .malformed(let text):
        precondition(text.utf8.allSatisfy { $0 >= 0x20 } && text.utf8.count < 4_096, "an error is not fit to print")
      case .reverted(nil), .noBlock: break
      }
    }
  }

  @Sendable private static func readReport(_ bytes: [UInt8]) {
    for first in [1, 5, UInt64.max] {
      guard let report = try? VaultReport(bytes, firstDeposit: first, withdrawalCount: 2) else { continue }
      precondition(report.progress.count == 2 && report.deposits.count <= 64, "a list has the wrong length")
      precondition(report.deposits.allSatisfy { $0.amount > 0 }, "a deposit would be closed or reversed")
      precondition(
        report.deposits.isEmpty || first - 1 + UInt64(report.deposits.count) <= report.depositCount,
        "a deposit is beyond the count")
    }
  }
}
