// A naive model of private books in plain text (ZK-1 to ZK-14). It shares no code with `Books` or `BookProofs`, stores no
// totals, and undoes a refused request by going back to a copy of itself.

public import Clearing
public import Primitives

public struct BookModel: Sendable {
  /// ZK-8
  public struct Pending: Sendable {
    public let book: UInt8
    public let admitted: Timestamp
    public let due: Timestamp
    /// Nil once it is void.
    public var batch: PlainBatch?
  }

  static let fee: Int128 = 100_000

  /// By number.
  public internal(set) var books: [PlainBook] = []
  public internal(set) var queue: [Pending] = []
  /// After the latest block, with all that the books have moved.
  public internal(set) var market: PlainMarket
  /// PERIOD-2
  public private(set) var runningTime: Timestamp = 0
  var lastDue: Timestamp = 0
  private let authority: AccountID

  public init(market: PlainMarket, authority: AccountID) { (self.market, self.authority) = (market, authority) }

  /// Runs a block with at most one request, and returns why that was refused. Books are created in the order of their numbers.
  public mutating func run(
    on market: PlainMarket, after elapsed: Timestamp, _ sent: (request: PlainRequest, book: UInt8, sender: AccountID)?
  ) -> RejectionCode? {
    self.market = market
    runningTime += elapsed
    for number in books.indices { books[number].clock += elapsed }
    var refusal: RejectionCode?
    if let sent { refusal = handle(sent.request, Int(sent.book), from: sent.sender) }
    for number in books.indices { expire(number) }
    if let first = queue.first, first.due <= market.time { decide(queue.removeFirst()) }
    for number in books.indices { watch(number, elapsed: elapsed) }
    return refusal
  }

  /// From version 4: an event of the pools' turns, which come after the books' own work.
  public mutating func follow(_ event: EventKind) { market.follow(event) }

  /// RESUME-3: before the first block of a new chain.
  public mutating func resume() { for number in books.indices { overtakeSheet(number) } }

  public func isPending(_ number: Int) -> Bool { queue.contains { $0.book == number } }

  mutating func attempt(_ body: (inout BookModel) throws(Rejection) -> Void) -> RejectionCode? {
    let before: BookModel = self
    do { try body(&self) } catch {
      self = before
      return error.code
    }
    return nil
  }

  // MARK: Requests

  private mutating func handle(_ request: PlainRequest, _ number: Int, from sender: AccountID) -> RejectionCode? {
    let refusal: RejectionCode? = attempt { model throws(Rejection) in try model.apply(request, number, from: sender) }
    guard refusal == .badOpening else { return refusal }
    switch request {
    case .open(let seat, _, _), .claim(let seat, _): try? payForOpening(seat, number, from: sender)
    default: break
    }
    return refusal
  }

  private mutating func apply(_ request: PlainRequest, _ number: Int, from sender: AccountID) throws(Rejection) {
    try authorise(request, number, sender)
    switch request {
    case .create(let member, let series, let terms):
      try require(number == books.count, .alreadyExists)
      try require(market.prices(of: series) != nil, .instrumentNotOpen)
      books.append(PlainBook(number: UInt8(number), member: member, terms: terms, series: series))
    case .admit(let client): try admit(client, number)
    case .deposit(let seat, let amount):
      try market.pay(Int128(amount), from: sender, to: books[number].pool)
      books[number].seats[try place(of: seat, number)].deposited += amount
    case .fund(let amount): try market.pay(Int128(amount), from: sender, to: books[number].pool)
    case .hedge(let transfer):
      // DOUBT-2
      let prices = market.prices
      defer { market.prices = prices }
      for (expiry, term) in prices { market.prices[expiry]?.isFresh = term.allowsTrading }
      try checkAddition(transfer, number)
      try market.transfer(transfer, from: sender, to: books[number].pool)
      try require(try cover(number) >= 0, .shareUncovered)
    case .sheet(let nextSeries): try takeSheet(number, nextSeries: nextSeries)
    case .submit(let batch, let sheet, let index, let count):
      try receive(batch, number, sheet: sheet, index: index, count: count)
    case .open(let seat, let position, let transfer):
      try payForOpening(seat, number, from: sender)
      try checkAddition(transfer, number)
      let isTrue: Bool = try open(seat, as: position, number, at: try prices(number).map(\.mark))
      try market.transfer(transfer, from: sender, to: books[number].pool)
      try require(try cover(number) >= 0, .shareUncovered)
      try require(isTrue, .badOpening)
      discardSheet(number)
    case .notice(let seat):
      let place: Int = try place(of: seat, number)
      try require(books[number].seats[place].notice == nil, .alreadyExists)
      books[number].seats[place].notice = books[number].clock
    case .claim(let seat, let position):
      try payForOpening(seat, number, from: sender)
      guard let fixed = books[number].fixed else { throw Rejection(.stalePrice) }
      try require(try open(seat, as: position, number, at: fixed.marks), .badOpening)
    }
  }

  private func authorise(_ request: PlainRequest, _ number: Int, _ sender: AccountID) throws(Rejection) {
    if case .create = request { return try require(sender == authority, .notAuthorized) }
    try require(number < books.count, .unknownBook)
    let book: PlainBook = books[number]
    switch request {
    case .claim: try require(book.closure != nil, .bookOpen)
    case .fund: try require(sender == book.member, .notAuthorized)
    case .deposit(let seat, _), .notice(let seat):
      try require(book.closure == nil, .bookClosed)
      try require(sender == book.seats[try place(of: seat, number)].client, .notAuthorized)
    default:
      try require(book.closure == nil, .bookClosed)
      try require(sender == book.member, .notAuthorized)
    }
  }

  /// ZK-2
  private mutating func admit(_ client: AccountID, _ number: Int) throws(Rejection) {
    let book: PlainBook = books[number]
    try require(!isPending(number), .batchPending)
    try require(market.accounts[client] != nil, .unknownAccount)
    try require(!book.active.contains { $0.client == client }, .alreadyExists)
    books[number].seats.append(
      PlainSeat(number: book.nextSeat, client: client, position: PlainPosition(flatIn: book.series.count)))
    books[number].nextSeat += 1
    discardSheet(number)
  }

  /// Of an active seat, in `seats`.
  func place(of seat: UInt32, _ number: Int) throws(Rejection) -> Int {
    guard let place = books[number].seats.firstIndex(where: { $0.number == seat && $0.owed == nil }) else {
      throw Rejection(.unknownSeat)
    }
    return place
  }

  // MARK: The member's share

  /// ZK-4
  public func share(_ number: Int) -> PlainPosition {
    let book: PlainBook = books[number]
    let (pool, totals): (PlainAccount, PlainPosition) = (market[book.pool], book.totals)
    return PlainPosition(
      cash: pool.netCash - totals.cash - book.funds - book.unpaid,
      net: zip(book.series, totals.net).map { (pool.lots[$0] ?? 0) - $1 })
  }

  /// ZK-4: what the share has to spare.
  func cover(_ number: Int) throws(Rejection) -> Int128 {
    let (share, series): (PlainPosition, [SeriesRisk]) = (share(number), try prices(number))
    let initial: Int128 = market.margin(of: books[number].pool)?.initial ?? 0
    return min(share.worstValue(series), share.value(at: series.map(\.mark)) - initial)
  }

  /// Fresh prices, or payoffs.
  public func prices(_ number: Int) throws(Rejection) -> [SeriesRisk] {
    guard let payoffs = books[number].payoffs else { return try market.usablePrices(of: books[number].series).series }
    return zip(books[number].series, payoffs).map {
      SeriesRisk(instrument: $0, mark: $1, values: Array(repeating: $1, count: 40), longCharge: 0, shortCharge: 0)
    }
  }

  /// For a member who sizes its cash: what the share would have to spare now if the pool bought these positions, and the
  /// book took the states of this batch or lost this seat. Nil if that is impossible.
  public func cover(
    _ number: Int, buying positions: [MovedPosition], batch: PlainBatch? = nil, opening seat: PlainSeat? = nil
  ) -> Int128? {
    var model: BookModel = self
    let (book, plenty): (PlainBook, Amount) = (books[number], 100_000_000_000_000)
    (model.market[book.member].netCash, model.market[book.member].limits) = (2 * Int128(plenty), PlainLimits())
    do {
      if let batch { try model.adopt(batch.states, number) }
      if let seat { _ = try model.open(seat.number, as: seat.position, number, at: try prices(number).map(\.mark)) }
      try model.market.transfer(PlainTransfer(positions: positions, cash: plenty), from: book.member, to: book.pool)
      let unpaidWithdrawals: Int128 = batch == nil ? 0 : book.funds - model.books[number].funds
      return try model.cover(number) - Int128(plenty) - unpaidWithdrawals
    } catch { return nil }
  }

  private func checkAddition(_ transfer: PlainTransfer, _ number: Int) throws(Rejection) {
    try require(transfer.cash >= 0, .badTerms)
    try require(transfer.positions.allSatisfy { books[number].series.contains($0.instrument) }, .foreignSeries)
  }

  // MARK: Openings

  /// ZK-10, ZK-14: removes a seat as if it held `position`, and returns whether it does.
  private mutating func open(
    _ seat: UInt32, as position: PlainPosition, _ number: Int, at marks: [Amount]
  ) throws(Rejection) -> Bool {
    let place: Int = try place(of: seat, number)
    let held: PlainPosition = books[number].seats[place].position
    let equity: Int128 = position.value(at: marks) + books[number].seats[place].funds
    books[number].seats[place].owed = equity
    if equity <= 0 { books[number].seats.remove(at: place) }
    guard held != position else { return true }
    // A false opening is checked last. Until then, what it denies stays in the totals.
    let denied: PlainPosition = PlainPosition(
      cash: held.cash - position.cash, net: zip(held.net, position.net).map { $0 - $1 })
    books[number].seats.append(PlainSeat(number: .max, client: .zero, position: denied))
    return false
  }

  private mutating func payForOpening(_ seat: UInt32, _ number: Int, from sender: AccountID) throws(Rejection) {
    let place: Int = try place(of: seat, number)
    let stored: PlainSeat = books[number].seats[place]
    if books[number].closure != nil, sender == stored.client, !stored.hasTried {
      books[number].seats[place].hasTried = true
    } else {
      try payFee(from: sender)
    }
  }

  mutating func payFee(from payer: AccountID) throws(Rejection) {
    try require(not: market[payer].limits.fee)
    market.move(Self.fee, from: payer, to: SystemAccount.fees.id)
  }
}
