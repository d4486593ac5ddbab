// An engine with one maker, many traders and three expiries of two underlyings, driven block by block.

package import Clearing
import Governance
import Ledger
package import Primitives

package final class LargeHouse {
  /// 2026-01-05 08:00 UTC.
  private static let start: Timestamp = 1_767_600_000 * Duration64.second
  package static let expiries = [2, 30, 720].map { start + $0 * Duration64.hour }
  package static let maker = key(4)

  package var house: ClearingHouse
  package private(set) var result = BlockResult()
  package private(set) var lastBlock: BlockInput?
  package var time = start
  /// By underlying, and a year in ppm by expiry.
  package var prices: [Price] = [100_000_000_000, 4_000_000_000]
  package var volatilities: [Int64] = [500_000, 500_000, 500_000]
  /// The feed that nobody reports.
  package var silent: FeedKey?
  /// Called with each block, before it is applied and after.
  package var (willApply, didApply): ((BlockInput) -> Void, (BlockInput) -> Void) = ({ _ in }, { _ in })
  package let traders: [PublicKey]
  /// By underlying and expiry: a future, and then calls and puts of five strikes.
  package let contracts: [InstrumentID]
  private var nonce: UInt64 = 0

  private static func key(_ number: Int) -> PublicKey { PublicKey(words: (0xabcd, 0, 1, UInt64(number))) }

  /// `funds` are the traders', in USD.
  package init(funds: [Int64], version: ProtocolVersion = newestProtocolVersion) {
    traders = funds.indices.map { Self.key(10 + $0) }
    var listed: [InstrumentID?] = []
    for (underlying, price) in zip([UnderlyingID(0), 1], prices) {
      for expiry in Self.expiries {
        listed.append(InstrumentID(underlying: underlying, kind: .future, expiry: expiry, strike: 0))
        for percent: Int64 in [85, 95, 100, 105, 115] {
          listed += [.call, .put].map {
            InstrumentID(underlying: underlying, kind: $0, expiry: expiry, strike: price / 100 * percent)
          }
        }
      }
    }
    contracts = listed.compactMap { $0 }
    var genesis = MarketGenesis(
      network: "test", time: time, underlyings: ["BTC", "ETH"].map { UnderlyingTerms(symbol: $0) },
      listings: contracts.map { Listing(instrument: $0, tick: 1_000, lot: 1) }, custodian: Self.key(1),
      listingAuthority: Self.key(2), validators: [Self.key(3)],
      accounts: zip([Self.maker] + traders, [50_000_000_000] + funds).map {
        FundedAccount(account: AccountID($0), amount: $1 * 1_000_000)
      }, liquidation: LiquidationParameters())
    (genesis.liquidation.insurance, genesis.liquidation.grace) = (0, 2 * Duration64.second)
    genesis.liquidation.fundNotice = 2 * Duration64.second
    house = ClearingHouse(genesis: genesis, chain: .zero, version: version)
    house.sealGenesis(into: &result.changes)
    round()
  }

  /// Each is long 0.005 BTC in a future and holds nine options of three expiries. One in ten is leveraged four times.
  package convenience init(accounts: Int) {
    self.init(funds: (0..<accounts).map { $0 % 10 == 0 ? 130 : 600 })
    var legs: [(Quantity, InstrumentID)] = [(5, contracts[22])]
    for first in [5, 16, 27] { legs += [(1, contracts[first]), (1, contracts[first + 2]), (-1, contracts[first + 4])] }
    let (offers, takes) = (legs.map { order(-1_000 * $0, $1) }, legs.map { order($0, $1, .ioc) })
    for first in stride(from: 0, to: accounts, by: 1_000) {
      block([input(Self.maker, offers)] + traders[first...].prefix(1_000).map { input($0, takes) })
    }
  }

  package func block(_ inputs: [TransactionInput] = []) {
    let block = BlockInput(height: house.height + 1, timestamp: time, transactions: inputs)
    willApply(block)
    house.apply(block, into: &result)
    house.releaseBlock()
    lastBlock = block
    didApply(block)
  }

  /// A block in which `sender` asks something of the port, as a private book would. It is not shown to `willApply` or `didApply`.
  package func request(by sender: PublicKey, _ body: (inout HousePort) throws(Rejection) -> Void) {
    let request = input(sender, [.port(PortRequest(.book, body: []))])
    let block = BlockInput(height: house.height + 1, timestamp: time, transactions: [request])
    house.apply(block, into: &result) { step, port throws(Rejection) in
      if case .request = step { try body(&port) }
    }
    house.releaseBlock()
  }

  /// Runs blocks without prices through the activation of the next protocol version.
  package func upgrade() {
    let upgrade = Upgrade(version: house.protocolVersion + 1, from: house.height + 3)
    block([input(Self.key(3), [.proposeChange(.upgrade(upgrade))])])
    while house.height < upgrade.from { block() }
  }

  /// A block with new prices, a second later.
  package func round(with others: [TransactionInput] = []) {
    time += Duration64.second
    var seen = Observation(round: house.round(at: time), prices: [], surfaces: [])
    for (underlying, price) in zip([UnderlyingID(0), 1], prices.map { $0 - $0 % 1_000 }) {
      seen.prices.append(IndexQuote(underlying: underlying, price: price))
      for (expiry, level) in zip(Self.expiries, volatilities)
      where expiry > time && silent != FeedKey(underlying, expiry) {
        let flat = SurfaceQuote.pillars.map { _ in level }
        seen.surfaces.append(SurfaceQuote(underlying: underlying, expiry: expiry, forward: price, volatilities: flat))
      }
    }
    block([input(Self.key(3), [.observe(seen)])] + others)
  }

  /// Signed lots from the maker, at the marks.
  package func trade(_ trader: PublicKey, _ legs: [(Quantity, InstrumentID)]) -> [TransactionInput] {
    [input(Self.maker, legs.map { order(-$0, $1) }), input(trader, legs.map { order($0, $1, .ioc) })]
  }

  package func order(_ lots: Quantity, _ id: InstrumentID, _ life: TimeInForce = .gtc) -> Action {
    let price = max(1_000, house.instrument(id)?.markPrice ?? 0)
    return .place(
      PlaceOrder(instrument: id, side: lots > 0 ? .buy : .sell, quantity: abs(lots), price: price, timeInForce: life))
  }

  package func input(_ signer: PublicKey, _ actions: [Action]) -> TransactionInput {
    nonce += 1
    let transaction = Transaction(
      chain: house.chain, signer: signer, nonce: Nonce.make(time: time, random: nonce),
      expiry: time + 30 * Duration64.second, actions: actions)
    return TransactionInput(hash: Digest(words: (nonce, 0, 0, 0)), transaction: transaction, signatureValid: true)
  }
}
