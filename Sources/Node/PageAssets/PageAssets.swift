// The style sheets and scripts of the node's pages. The build embeds the files of this folder, which Package.swift lists.
// A page carries them inline, so that it needs no second request.

package enum PageAssets {
  package static let dashboardStyle: String = text(PackageResources.dashboard_css)
  package static let dashboardScript: String = text(PackageResources.prices_js + PackageResources.dashboard_js)
  package static let accountStyle: String = text(PackageResources.dashboard_css + PackageResources.account_css)
  package static let accountScript: String = text(PackageResources.account_js)

  private static func text(_ file: [UInt8]) -> String { String(decoding: file, as: UTF8.self) }
}
