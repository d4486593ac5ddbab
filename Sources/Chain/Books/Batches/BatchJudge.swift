// ZK-8: how execution obtains the verdict on a batch, so that a host can compute it ahead.
//
// A verdict in the block's input would have to be supplied by every caller. A judge that verifies on the spot is always
// right, and a node's judge only adds a cache, whose key must cover everything that is judged.

public import Sodium

/// A judge must return exactly what `BatchCase.verdict` returns. It may remember verdicts by `BatchCase.digest`, and may block.
public struct BatchJudge: Sendable {
  /// Verifies on the spot.
  public static let immediate: BatchJudge = BatchJudge { $0.verdict(scheme: $1) }

  private let judge: @Sendable (BatchCase, SignatureScheme) -> BatchRuling

  public init(_ judge: @escaping @Sendable (BatchCase, SignatureScheme) -> BatchRuling) { self.judge = judge }

  public func verdict(on batch: BatchCase, scheme: SignatureScheme) -> BatchRuling { judge(batch, scheme) }
}
