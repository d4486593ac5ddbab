/// The bounds that governance and the clearing engine share.
public enum NetworkLimits {
  @inlinable public static var maxValidators: Int { 128 }
  @inlinable public static var maxUnderlyings: Int { 16 }
}
