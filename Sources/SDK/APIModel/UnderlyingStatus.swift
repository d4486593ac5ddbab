// Whether an underlying can be traded now, as a node's status tells it (docs/spec/operations/monitoring.md).

/// Whether an underlying can be traded now. Its prices age here even while no block comes.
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
  /// It is `unknown` on a node with old prices that is starting or catching up.
  public var condition: Condition
  /// Age of the index, or of the oldest unusable expiry's prices while the index is usable. Null without a price.
  @Nullable public var priceAgeSeconds: Int64?
  /// Validators that published that price in the last three rounds. Null on a shard.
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
