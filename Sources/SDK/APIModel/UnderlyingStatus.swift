// Whether an underlying can be traded now, as a node's status tells it (docs/spec/operations/monitoring.md).

public struct UnderlyingStatus: Codable, Sendable {
  /// From best to worst.
  public enum Condition: String, Codable, Sendable, CaseIterable {
    case open
    /// The node's own prices are old, and it cannot tell yet whether the network's are.
    case unknown
    /// A measure admits only orders that reduce a position.
    case reduceOnly
    case unpriced
    case disputed
    case stale
    case halted
  }

  public var name: String
  public var condition: Condition
  /// Of the price that `condition` is about, or else of the index. Null without one.
  @Nullable public var priceAgeSeconds: Int64?
  /// Validators that have just published that price. Null on a shard.
  @Nullable public var fedValidators: Int?
  /// One sentence for people, with the likely cause. Null while the underlying is open.
  @Nullable public var warning: String?
  /// Those in force.
  public var measures: [MeasureDocument]
  /// Absent while no open expiry has a surface.
  public var surface: SurfaceStatus?
  /// Absent unless this node is a validator whose feeder tells, and always on the trading listener.
  public var feeder: FeederSources?

  public init(
    name: String, condition: Condition, priceAgeSeconds: Int64?, fedValidators: Int?, warning: String?,
    measures: [MeasureDocument] = [], surface: SurfaceStatus? = nil
  ) {
    self.name = name
    self.condition = condition
    self.priceAgeSeconds = priceAgeSeconds
    self.fedValidators = fedValidators
    self.warning = warning
    self.measures = measures
    self.surface = surface
  }
}
