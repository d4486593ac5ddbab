// The CSV reader with small buffers, and the option-chain reader on the layouts that it infers.

import FuzzTargets
import OptionChains
import Primitives

extension FuzzTarget {
  static let csv: [FuzzTarget] = [
    FuzzTarget("csv", seeds: { dialects }) { (bytes: [UInt8]) in try? withFile(bytes, readCells) },
    FuzzTarget(
      "chain-layouts",
      seeds: {
        let seeds: [[UInt8]] = layouts.map { Array($0.utf8) }
        for seed in seeds { sure { try withFile(seed, readChain) } }
        return seeds
      }, run: { (bytes: [UInt8]) in try? withFile(bytes, readChain) }),
  ]

  private static let dialects: [[UInt8]] = [
    Array(
      "sep=;\r\nTitle\r\n\r\na;b (USD)\r\n;%\r\n1.234,5;\"x\r\n\"\"y\"\r\n#c\r\nA;B\r\n46119,5;4/24/2026\r\nSum;1".utf8),
    Array("\"a\",\"b\"\n\"1\",1775556900000,$1e3\n\"2\",NA,0.45159999999999995\n".utf8),
    "\u{feff}a\tb\n1\t😀\n".utf16.flatMap { [UInt8($0 & 0xff), UInt8($0 >> 8)] },
  ]

  private static let layouts: [String] = [
    """
    symbol,timestamp,type,strike_price,expiration,bid_price,ask_price,mark_price,mark_iv,underlying_price
    BTC-24APR26-70000-C,1775556900000000,call,70000,1777017600000000,0.048,0.05,0.0489,55,70250
    BTC_USDC-24APR26-70000-P,1775556900100000,put,70000,1777017600000000,3100,,3186,55,70250
    BTC-24APR26-70000-C,1775656900000000,call,70000,1777017600000000,0.047,0.05,0.048,55,
    """,
    """
    timestamp;instrument_name;option_type;strike;expiry_datetime;bid_price;ask_price;mark_price;futures_price;\
    implied_volatility;currency;index_price
    07.04.2026 10:15;btc-260424-70000-p;P;70.000;24.04.2026;$3.100;3.250,5;3186;70 250;55 %;btc;70100
    """,
  ]

  private static func readCells(_ path: String) throws {
    var limits: CSVLimits = CSVLimits()
    (limits.rowBytes, limits.fields, limits.textBytes) = (48, 8, 1 << 20)
    let reader: CSVReader = try CSVReader(path: path, limits: limits)
    guard let header: CSVHeader = try reader.findHeader(missing: { $0.names.count >= 2 ? 0 : 1 }),
      header.names.count >= 2
    else { return }
    var numbers: CSVNumbers = CSVNumbers(reader, columns: [0, 1])
    var times: CSVTimes = CSVTimes(reader, columns: [0, 1])
    var line: Int = header.line
    while try reader.next() {
      precondition(reader.line > line, "a row that does not advance")
      line = reader.line
      for column in header.names.indices {
        precondition((try? numbers.read(column))?.value.isFinite ?? true, "a number that is not finite")
        _ = try? times.read(column)
      }
    }
  }

  private static func readChain(_ path: String) throws {
    var last: Timestamp = -1
    _ = try ChainReader.read([path]) { (snapshot: ChainSnapshot) in
      precondition(snapshot.time > last, "snapshots out of order")
      last = snapshot.time
      for expiry in snapshot.expiries {
        precondition(expiry.expiry > snapshot.time && expiry.forward > 0, "an expiry that cannot be priced")
        precondition(snapshot.index[expiry.underlying] ?? 0 > 0, "an underlying without an index")
        let prices: [Double] = expiry.options.flatMap { [$0.bid, $0.ask, $0.mark].compactMap { $0 } }
        precondition(prices.allSatisfy { $0.isFinite && $0 >= 0 }, "a price that is not a number")
      }
    }
  }
}
