// What a document may lack, and still be decoded. The compiler's `init(from:)` prefers these overloads to the general ones.

/// A part of a receipt that only explains its outcome. It must never hide that outcome, so it counts as absent if it does not
/// decode, such as a later release's new kind of warning.
protocol ReceiptRemark: Decodable {}

extension RefusalAdvice: ReceiptRemark {}
extension RejectionFiguresDocument: ReceiptRemark {}
extension RemainingOrdersDocument: ReceiptRemark {}
extension [StopWarningDocument]: ReceiptRemark {}

extension KeyedDecodingContainer {
  /// A later release may name a further condition, which must not hide the rest of a node's status.
  func decode(_ type: UnderlyingStatus.Condition.Type, forKey key: Key) throws -> UnderlyingStatus.Condition {
    UnderlyingStatus.Condition(rawValue: try decode(String.self, forKey: key)) ?? .unknown
  }

  func decodeIfPresent<Remark: ReceiptRemark>(_ type: Remark.Type, forKey key: Key) throws -> Remark? {
    try? decode(type, forKey: key)
  }

  /// A missing member counts as null. The verifier leaves out those that a proof does not cover.
  public func decode<Value>(_ type: Nullable<Value>.Type, forKey key: Key) throws -> Nullable<Value> {
    Nullable(wrappedValue: try decodeIfPresent(Value.self, forKey: key))
  }

  /// It also leaves out votes whose voters it does not know.
  func decode(_ type: [CertificateDocument.Vote].Type, forKey key: Key) throws -> [CertificateDocument.Vote] {
    try decodeIfPresent(type, forKey: key) ?? []
  }
}
