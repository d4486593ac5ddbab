// What clients and validators ask for: real commands of the clearing engine, good and bad.

package import Clearing
import Execution
package import Primitives
import Replica
package import Sodium
import Wire

/// The state of the clients: what they may refer to, and the market as the price source sees it.
package struct Workload {
  var random: SeededRandom
  var prices: SeededRandom
  let options: LoadOptions
  /// Index of each underlying in 1e-6 USD.
  var index: [Price] = [100_000_000_000, 4_000_000_000]
  var burstUntil: Instant = 0
  package var nextTicket: UInt64 = 0
  /// Sent before, to be sent again, and what had been told before it was sent first.
  var recent: (bytes: [UInt8], after: Place)?
  var mix: TransactionMix

  init(_ options: SimulationOptions, identities: Identities, random: SeededRandom) {
    mix = TransactionMix(options.load, identities: identities, random: random)
    self.options = options.load
    self.random = random.stream(Purpose.load.rawValue)
    prices = random.stream(Purpose.prices.rawValue)
  }

  /// Time to the next transaction.
  mutating func pause(at now: Instant, isExact: Bool) -> Instant? {
    guard options.rate > 0 else { return nil }
    let rate = options.rate * (now < burstUntil ? options.burst : 1)
    return random.exponential(1_000 * Duration64.second / Instant(rate), isExact: isExact) + 1
  }

  /// The next prices of the source: a walk of 0.05 % a round.
  mutating func walk() {
    for place in index.indices {
      index[place] += index[place] / 2_000 * prices.between(-10, 10) / 10
      index[place] = min(max(index[place], 1_000_000_000), 500_000_000_000) / 1_000 * 1_000
    }
  }

  /// A fall or a rise of up to 40 %.
  mutating func crashPrices(_ random: inout SeededRandom) {
    for place in index.indices {
      index[place] = index[place] / 100 * random.between(60, 130)
      index[place] = min(max(index[place], 1_000_000_000), 500_000_000_000) / 1_000 * 1_000
    }
  }
}

extension Simulation {
  func scheduleLoad() {
    if let pause = load.pause(at: now, isExact: options.drawsExactTimes) {
      schedule(.submit, after: Duration64.second + pause)
    }
    if options.load.reads > 0 { schedule(.read, after: Duration64.second) }
    guard options.load.oracleEvery > 0 else { return }
    for host in hosts { schedule(.observe(host.number), after: 100 * Duration64.millisecond + Instant(host.number)) }
  }

  /// An honest node that is up, if there is one.
  private func anyHost() -> SimulatedHost? {
    let start = Int(load.random.below(UInt64(hosts.count)))
    for step in hosts.indices {
      let host = hosts[(start + step) % hosts.count]
      if host.isUp, host.isHonest { return host }
    }
    return nil
  }

  // MARK: Clients

  func submitNext() {
    if let pause = load.pause(at: now, isExact: options.drawsExactTimes) { schedule(.submit, after: pause) }
    guard let host = anyHost() else { return }
    // An observer's own host answers what is no transaction, or is on the chain already.
    let isValidator = host.process?.replica.index != nil
    if let recent = load.recent, load.random.below(32) == 0, isValidator {
      // A client that is not sure sends the same bytes again: they are executed once, perhaps where they were before.
      return submit(recent.bytes, to: host, after: recent.after)
    }
    guard let bytes = nextTransaction(at: host), host.isUp else { return }
    if load.random.below(8) == 0 { load.recent = (bytes, checker.lastTold) }
    let input = TransactionCheck.run(bytes, chain: chain, scheme: options.signatures, rules: host.rules)
    let isTaken = isValidator && (options.joiners == 0 || !KeyMessageEnvelope.isOne(bytes))
    guard input.transaction != nil || isTaken else { return }
    if options.load.wantsProofs { step(host, .proofWanted) }
    submit(bytes, to: host, checked: input)
  }

  package func submit(
    _ bytes: [UInt8], to host: SimulatedHost, checked: TransactionInput? = nil, isMarker: Bool = false,
    after: Place? = nil, for errand: Errand? = nil, isMoreComing: Bool = false
  ) {
    load.nextTicket += 1
    let ticket = load.nextTicket
    let input = checked ?? TransactionCheck.run(bytes, chain: chain, scheme: options.signatures, rules: host.rules)
    report.transactions += 1
    checker.sees(submitted: input.hash)
    // Noise that begins like a message of a key generation has no receipt; a node's own host refuses it.
    if !KeyMessageEnvelope.isOne(bytes) {
      host.submissions[ticket] = Submission(
        hash: input.hash, at: now, after: after ?? checker.lastTold, isMarker: isMarker, isRepeated: after != nil,
        errand: errand)
    }
    step(host, .submit(bytes: bytes, input, ticket: ticket, isMoreComing: isMoreComing))
  }

  /// They share one batch.
  package func submit(together transactions: [[UInt8]], to host: SimulatedHost) {
    for (place, bytes) in transactions.enumerated() where host.isUp {
      submit(bytes, to: host, isMoreComing: place + 1 < transactions.count)
    }
  }

  func submitMarker(to host: SimulatedHost) {
    let to = AccountID(identities.traders[1].publicKey)
    let bytes = transaction(by: identities.prober, [.transfer(to: to, amount: 1)])
    submit(bytes, to: host, isMarker: true)
  }

  func readNext() {
    schedule(.read, after: load.random.exponential(1_000 * Duration64.second / Instant(options.load.reads)) + 1)
    if let host = anyHost() { readLinearizable(at: host) }
  }

  /// Begins a linearizable read, and returns whether it is served within `patience`.
  package func read(at host: SimulatedHost, within patience: Instant) -> Bool {
    readLinearizable(at: host)
    let ticket = load.nextTicket
    advance(until: now + patience) { host.reads[ticket] == nil }
    return host.reads[ticket] == nil
  }

  func readLinearizable(at host: SimulatedHost, for errand: Errand? = nil) {
    load.nextTicket += 1
    host.reads[load.nextTicket] = WaitingRead(after: checker.lastTold.height, errand: errand)
    step(host, .read(ticket: load.nextTicket))
  }

  /// True time, as a client with a good clock knows it.
  var wall: Timestamp { genesis.market.time + now }

  package func transaction(
    by signer: Signer, _ actions: [Action], mode: TransactionMode = .bestEffort, client: UInt64? = nil
  ) -> [UInt8] {
    var transaction: Transaction = unsigned(by: signer, actions, mode: mode, client: client)
    transaction.signature = signer.sign(transaction.signingBytes)
    return transaction.wireBytes
  }

  func unsigned(
    by signer: Signer, _ actions: [Action], mode: TransactionMode = .bestEffort, client: UInt64? = nil,
    lifetime: Instant = 60 * Duration64.second
  ) -> Transaction {
    Transaction(
      chain: chain, signer: signer.publicKey, nonce: Nonce.make(time: wall, random: load.random.next()),
      expiry: wall + lifetime, clientID: client, mode: mode, actions: actions)
  }

  /// The client reads its account and the market at the node that it is about to send to.
  private func nextTransaction(at host: SimulatedHost) -> [UInt8]? {
    let trader: Signer = load.mix.nextTrader()
    guard let process = host.process, let account = process.replica.account(AccountID(trader.publicKey)) else {
      return nil
    }
    let market: MarketSnapshot = MarketSnapshot(process.replica.clearing, wall: wall)
    let index: [Price] = load.index
    switch load.mix.next(trader: trader, account: account, in: market, index: index) {
    case .signed(let signer, let actions, let mode):
      return sealed?.seal(actions, mode: mode, by: signer, at: host, self)
        ?? transaction(by: signer, actions, mode: mode)
    case .noise(let bytes): return bytes
    }
  }

  // MARK: Prices

  /// A validator tells what it sees, through its own node.
  func observe(_ number: Int) {
    schedule(.observe(number), after: options.load.oracleEvery)
    let host = hosts[number]
    if number == 0 { load.walk() }
    guard host.isUp, host.process?.replica.index != nil, !options.load.withholdingPrices.contains(number) else {
      return
    }
    let time = host.clock.wall(at: now)
    let market = genesis.market.time + (time - genesis.market.time) * options.load.clockRate
    let lie = host.adversary?.priceFactor ?? 100
    let index = load.index.map { $0 / 100 * lie / 1_000 * 1_000 }
    let round: Round = host.process?.replica.clearing.round(at: time) ?? 0
    let surfaces = (host.process?.replica.clearing.openExpiries(at: market) ?? []).prefix(12).map { series in
      let smile: [Int64] =
        options.load.surfaces?.volatilities(in: round, underlying: series.underlying, expiry: series.expiry)
        ?? Self.smile
      return SurfaceQuote(
        underlying: series.underlying, expiry: series.expiry,
        forward: index[Int(series.underlying) % index.count],
        volatilities: host.adversary?.reported(volatilities: smile, in: round) ?? smile)
    }
    let observation = Observation(
      round: round,
      prices: index.enumerated().map { IndexQuote(underlying: UInt8($0.offset), price: $0.element) },
      surfaces: Array(surfaces))
    let bytes = transaction(by: host.signer, [.observe(observation)])
    for entry in [bytes] + (host.adversary?.extraLaneEntries() ?? []) where host.isUp {
      let input: TransactionInput = TransactionCheck.run(
        entry, chain: chain, scheme: options.signatures, rules: host.rules)
      load.nextTicket += 1
      step(host, .submit(bytes: entry, input, ticket: load.nextTicket))
    }
  }

  private static let smile: [Int64] = [
    900_000, 780_000, 690_000, 630_000, 600_000, 620_000, 660_000, 720_000, 800_000,
  ]
}
