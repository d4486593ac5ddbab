// ZK-8: how execution obtains the verdict on a batch, so that a host can compute it ahead.

public import Sodium

/// A judge must return exactly what `BatchCase.verdict` returns. It may remember verdicts by `BatchCase.digest`, and may block.
public struct BatchJudge: Sendable {
  /// Verifies on the spot.
  public static let immediate: BatchJudge = BatchJudge { $0.verdict(scheme: $1) }

  private let judge: @Sendable (BatchCase, SignatureScheme) -> BatchRuling

  public init(_ judge: @escaping @Sendable (BatchCase, SignatureScheme) -> BatchRuling) { self.judge = judge }

  public func verdict(on batch: BatchCase, scheme: SignatureScheme) -> BatchRuling { judge(batch, scheme) }
}
