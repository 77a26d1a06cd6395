// swift-tools-version: 6.2
import PackageDescription

/// Skips Swift's slowest optimisations, which in these modules would take longer than the fuzzing itself.
let quickBuild = ["-Xfrontend", "-disable-sil-perf-optzns"]

func instrumented(_ name: String, _ dependencies: [Target.Dependency] = [], flags: [String] = []) -> Target {
    .target(
        name: name,
        dependencies: dependencies,
        swiftSettings: [
            .swiftLanguageMode(.v6),
            .enableUpcomingFeature("ExistentialAny"),
            .enableUpcomingFeature("InternalImportsByDefault"),
            .enableUpcomingFeature("MemberImportVisibility"),
            .enableUpcomingFeature("NonisolatedNonsendingByDefault"),
            .define("FUZZER"),
            .unsafeFlags(["-sanitize=fuzzer"] + flags),
        ]
    )
}

let crypto = Target.Dependency.product(name: "Crypto", package: "swift-crypto")

// To keep the build short, this package has symlinks to only the sources that parse untrusted input.
// `fuzz/run` links each library with libFuzzer.
let package = Package(
    name: "fuzz",
    products: [
        .library(name: "Parsers", type: .static, targets: ["Parsers"]),
        .library(name: "Readers", type: .static, targets: ["Readers"]),
    ],
    dependencies: [
        .package(url: "https://github.com/apple/swift-crypto", from: "4.5.0"),
        .package(url: "https://github.com/apple/swift-nio", from: "2.101.0"),
    ],
    targets: [
        instrumented("Parsers", ["CZlib", .product(name: "NIOCore", package: "swift-nio")]),
        instrumented(
            "Readers",
            ["Import", "EngineTypes", "Planning", "Estate", "Escaping", crypto],
            flags: quickBuild
        ),
        instrumented("Import", ["Estate", "Escaping"], flags: quickBuild),
        instrumented("EngineTypes", ["Escaping"], flags: quickBuild),
        instrumented("Planning", ["EngineTypes", "Estate", "Escaping", "Timeouts", crypto], flags: quickBuild),
        instrumented("Estate", ["CYAML", "Escaping", "Timeouts", crypto], flags: quickBuild),
        instrumented("Escaping"),
        instrumented("Timeouts"),
        .systemLibrary(name: "CYAML"),
        .systemLibrary(name: "CZlib"),
    ]
)
