// What became of one attempt to submit a transaction.

public import APIModel
public import ClearingModel
public import Platform
public import Primitives

extension NodeAPI {
  /// A receipt, and why the command does not succeed if it does not.
  public struct Submission: Sendable {
    public var receipt: ReceiptDocument { didSet { received = nil } }
    public var failure: CommandFailure?
    /// The pause that the server asked for before another attempt.
    public var retryAfter: Duration?
    /// How this attempt was refused, even if an earlier one leaves the outcome unknown.
    public var refusal: (receipt: ReceiptDocument, failure: CommandFailure)?
    /// Whether sending the same bytes to this node again can have another result.
    public var isWorthRepeating: Bool
    /// The node's answer, for as long as `receipt` is that and nothing else.
    private var received: [UInt8]?

    init(
      receipt: ReceiptDocument, received: [UInt8]? = nil, failure: CommandFailure?, isWorthRepeating: Bool = false
    ) {
      self.receipt = receipt
      self.received = received
      self.failure = failure
      self.isWorthRepeating = isWorthRepeating
    }

    /// The receipt as it is printed. The node's own keeps the members that this release does not know.
    public var json: JSONValue {
      received.flatMap { JSONText.parse(JSONValue.self, $0) } ?? .object(JSONValue.members(of: receipt))
    }

    /// Nil unless the receipt names one of the engine's reasons.
    public var rejection: RejectionCode? { .named(receipt.error?.code) }

    /// Of the block that executed or rejected the transaction.
    public var height: Height? { receipt.height }
  }
}
