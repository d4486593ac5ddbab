// The figures of a vault, written as the contract writes its report. The tests in Tests/EndToEnd/Vault read the real one.

import ClearingModel
import Client
import Ethereum
import Primitives
import VaultServices

struct ModelVault {
  static let chain = Digest(words: (1, 1, 1, 1))
  static let overflow = AccountID(words: (9, 9, 9, 9))

  var deposits: [Amount] = []
  var balance: Amount = 0
  var paidTotal: Amount = 0
  var isFrozen: Bool = false
  var successor: UInt64 = 0
  var announcedChain: Digest?

  static func account(of number: UInt64) -> AccountID { AccountID(words: (number, 7, 7, 7)) }

  func bytes(from first: UInt64, progress: [ABIValue] = []) -> [UInt8] {
    let key = ABIValue.number(5)
    let terms: [ABIValue] = [.number(1), .bytes32(Self.chain), key, .number(0), .number(2), .number(3)]
    let periods: [ABIValue] = [
      .bytes32(Self.overflow), .number(600), .number(604_800), .number(isFrozen ? 1 : 0), .number(successor),
    ]
    let announced: [ABIValue] = [
      .bytes32(announcedChain ?? .zero), key, .number(0), .number(0), .number(announcedChain == nil ? 0 : 99),
    ]
    let later = Array(zip(UInt64(1)..., deposits).dropFirst(Int(clamping: first - 1)))
    let figures = [100, 100, balance, paidTotal, Amount(deposits.count), later.reduce(0) { $0 + $1.1 }]
    let summary = terms + periods + announced + figures.map { .number(UInt64($0)) }
    let listed = later.prefix(64).map { ABIValue.tuple([.bytes32(Self.account(of: $0)), .number(UInt64($1))]) }
    return ABIValue.tuple([.tuple(summary), .array(listed), .array(progress)]).encoded
  }

  func report(from first: UInt64) throws -> VaultReport {
    try VaultReport(bytes(from: first), firstDeposit: first, withdrawalCount: 0)
  }
}

func block(at seconds: Int64) -> EthereumBlock { EthereumBlock(hash: .zero, number: 1, seconds: seconds) }

func holdings(held: Amount = 0, credited: [UInt64] = [], seconds: Int64 = 0) -> Holdings {
  var record = SourceRecord()
  for number in credited { record.execute(number) }
  return Holdings(held: Int128(held), deposits: record, isFull: false, time: seconds * Duration64.second)
}
