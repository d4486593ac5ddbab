// swift-tools-version: 6.2
import PackageDescription

let package: Package = Package(
  name: "taker",
  dependencies: [
    // Outside this repository, give its git URL and a version or branch instead.
    .package(name: "novation", path: "../../..")
  ],
  targets: [
    .executableTarget(
      name: "taker",
      dependencies: [
        .product(name: "NovationClient", package: "novation"),
        .product(name: "NovationVerifier", package: "novation"),
      ])
  ]
)
