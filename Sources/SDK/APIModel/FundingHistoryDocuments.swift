// The past funding of a perpetual, and what it has brought one account, hour by hour.

/// A perpetual's funding in one hour of block time. The running hour has what it has so far.
package struct FundingHourDocument: Codable, Sendable {
  /// The start of the hour.
  package let time: TimeText
  /// What one long contract had paid since the listing, at the end of the hour.
  package let total: DecimalText
  /// What one long contract paid in the hour, in USD; negative if it received.
  package let amount: DecimalText
  /// The mark at the hour's last change of the total.
  package let markPrice: DecimalText
  /// The amount as a fraction of that mark. It is for this hour, not for eight.
  package let rate: DecimalText

  package init(time: String, total: String, amount: String, markPrice: String, rate: String) {
    self.time = time
    self.total = total
    self.amount = amount
    self.markPrice = markPrice
    self.rate = rate
  }
}

/// It includes every block up to height, and may include later ones.
package struct FundingHistoryDocument: Codable, Sendable {
  package let instrument: String
  /// Newest first. An hour in which the total never changed is left out.
  package let hours: [FundingHourDocument]
  /// The cursor of the next, older page; null on the last.
  @Nullable package var next: String?
  package let coverage: CoverageDocument
  package let height: UInt64
  package let stateRoot: HashText
  package let consistency: ConsistencyText

  package init(
    instrument: String, hours: [FundingHourDocument], next: String?, coverage: CoverageDocument, at point: ReadPoint
  ) {
    self.instrument = instrument
    self.hours = hours
    self.coverage = coverage
    height = point.height
    stateRoot = point.stateRoot
    consistency = point.consistency
    self.next = next
  }
}

/// An account's funding in one perpetual and one hour of block time. The running hour has what it has so far.
package struct FundingPaymentDocument: Codable, Sendable {
  /// The start of the hour.
  package let time: TimeText
  package let instrument: String
  /// What the account received, in USD; negative if it paid. It becomes cash when the position closes.
  package let amount: DecimalText

  package init(time: String, instrument: String, amount: String) {
    self.time = time
    self.instrument = instrument
    self.amount = amount
  }
}

/// It includes every block up to height, and may include later ones.
package struct AccountFundingDocument: Codable, Sendable {
  package let account: HashText
  /// Newest first. An amount of zero is left out.
  package let payments: [FundingPaymentDocument]
  /// The cursor of the next, older page; null on the last. A page can be short or empty and still have one.
  @Nullable package var next: String?
  package let coverage: CoverageDocument
  package let height: UInt64
  package let stateRoot: HashText
  package let consistency: ConsistencyText

  package init(
    account: String, payments: [FundingPaymentDocument], next: String?, coverage: CoverageDocument, at point: ReadPoint
  ) {
    self.account = account
    self.payments = payments
    self.coverage = coverage
    height = point.height
    stateRoot = point.stateRoot
    consistency = point.consistency
    self.next = next
  }
}
