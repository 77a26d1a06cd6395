// swift-tools-version: 6.2
import PackageDescription

/// The language settings that all targets share.
let settings: [SwiftSetting] = [
    .swiftLanguageMode(.v6),
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("InternalImportsByDefault"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .enableUpcomingFeature("InferIsolatedConformances"),
    .enableUpcomingFeature("NonisolatedNonsendingByDefault"),
    .strictMemorySafety(),
    .treatAllWarnings(as: .error),
    .treatWarning("DeprecatedDeclaration", as: .warning),
]

/// Declares one of Trivet's modules.
///
/// - Parameter files: files to embed in the program. Each becomes `PackageResources.name_extension`.
func module(
    _ name: String,
    _ dependencies: [Target.Dependency] = [],
    files: [String] = [],
    options: [SwiftSetting] = []
) -> Target {
    .target(
        name: name,
        dependencies: dependencies,
        exclude: ["README.md"],
        resources: files.map { .embedInCode($0) },
        swiftSettings: settings + options
    )
}

func tests(_ module: String, _ dependencies: [Target.Dependency] = [], exclude: [String] = []) -> Target {
    .testTarget(
        name: "\(module)Tests",
        dependencies: [.byName(name: module)] + dependencies,
        exclude: exclude,
        swiftSettings: settings
    )
}

let argumentParser = Target.Dependency.product(name: "ArgumentParser", package: "swift-argument-parser")
let subprocess = Target.Dependency.product(name: "Subprocess", package: "swift-subprocess")
let system = Target.Dependency.product(name: "SystemPackage", package: "swift-system")
let crypto = Target.Dependency.product(name: "Crypto", package: "swift-crypto")
let cryptoExtras = Target.Dependency.product(name: "CryptoExtras", package: "swift-crypto")
let x509 = Target.Dependency.product(name: "X509", package: "swift-certificates")
let asn1 = Target.Dependency.product(name: "SwiftASN1", package: "swift-asn1")
let logging = Target.Dependency.product(name: "Logging", package: "swift-log")
let lifecycle = Target.Dependency.product(name: "ServiceLifecycle", package: "swift-service-lifecycle")
let unixSignals = Target.Dependency.product(name: "UnixSignals", package: "swift-service-lifecycle")
let httpClient = Target.Dependency.product(name: "AsyncHTTPClient", package: "async-http-client")
let nioCore = Target.Dependency.product(name: "NIOCore", package: "swift-nio")
let nioEmbedded = Target.Dependency.product(name: "NIOEmbedded", package: "swift-nio")
let nioHTTP = Target.Dependency.product(name: "NIOHTTP1", package: "swift-nio")
let nioCompression = Target.Dependency.product(name: "NIOHTTPCompression", package: "swift-nio-extras")
let nioPosix = Target.Dependency.product(name: "NIOPosix", package: "swift-nio")
let nioTLS = Target.Dependency.product(name: "NIOTLS", package: "swift-nio")
let nioSSL = Target.Dependency.product(name: "NIOSSL", package: "swift-nio-ssl")
let hummingbird = Target.Dependency.product(name: "Hummingbird", package: "hummingbird")
let hummingbirdCore = Target.Dependency.product(name: "HummingbirdCore", package: "hummingbird")
let hummingbirdTLS = Target.Dependency.product(name: "HummingbirdTLS", package: "hummingbird")
let httpTypes = Target.Dependency.product(name: "HTTPTypes", package: "swift-http-types")

// Packed relocations make the program 3.5 MB smaller, and need lld and Debian 12's glibc. Constants stay in the segment
// of the code, whose pages an idle agent releases.
let compactLinking: [LinkerSetting] = [
    .unsafeFlags(
        ["-use-ld=lld", "-Xlinker", "-zpack-relative-relocs", "-Xlinker", "--no-rosegment"],
        .when(platforms: [.linux], configuration: .release)
    )
]

/// A library of Apple's that only other libraries use. Its version is pinned too, so that a commit determines its build.
struct IndirectLibrary {
    let name: String
    let version: Version
    let product: String
    var traits: Set<Package.Dependency.Trait> = [.defaults]

    var pin: Package.Dependency {
        .package(url: "https://github.com/apple/\(name).git", exact: version, traits: traits)
    }

    /// SwiftPM warns about a package that no target names. This dependency names it, but never applies on Linux.
    var mention: Target.Dependency { .product(name: product, package: name, condition: .when(platforms: [.wasi])) }
}

let indirectLibraries = [
    IndirectLibrary(name: "swift-algorithms", version: "1.2.1", product: "Algorithms"),
    IndirectLibrary(name: "swift-async-algorithms", version: "1.1.4", product: "AsyncAlgorithms"),
    IndirectLibrary(name: "swift-atomics", version: "1.3.0", product: "Atomics"),
    IndirectLibrary(name: "swift-collections", version: "1.6.0", product: "Collections"),
    // This library's default traits would link Foundation and ICU, which add 40 MB to the program.
    IndirectLibrary(name: "swift-configuration", version: "1.4.0", product: "Configuration", traits: []),
    IndirectLibrary(name: "swift-distributed-tracing", version: "1.7.3", product: "Tracing"),
    IndirectLibrary(name: "swift-http-structured-headers", version: "1.7.0", product: "RawStructuredFieldValues"),
    IndirectLibrary(name: "swift-metrics", version: "2.13.0", product: "Metrics"),
    IndirectLibrary(name: "swift-nio-http2", version: "1.46.0", product: "NIOHTTP2"),
    IndirectLibrary(name: "swift-nio-transport-services", version: "1.28.0", product: "NIOTransportServices"),
    IndirectLibrary(name: "swift-numerics", version: "1.1.1", product: "RealModule"),
    IndirectLibrary(name: "swift-service-context", version: "1.5.1", product: "ServiceContextModule"),
]

let package = Package(
    name: "trivet",
    products: [.executable(name: "trivet", targets: ["trivet"])],
    dependencies: [
        .package(url: "https://github.com/apple/swift-argument-parser", exact: "1.8.2"),
        .package(url: "https://github.com/apple/swift-asn1", exact: "1.7.4"),
        .package(url: "https://github.com/apple/swift-certificates", exact: "1.21.1"),
        .package(url: "https://github.com/apple/swift-crypto", exact: "4.5.2"),
        .package(url: "https://github.com/apple/swift-http-types", exact: "1.8.0"),
        .package(url: "https://github.com/apple/swift-log", exact: "1.16.2"),
        .package(url: "https://github.com/apple/swift-nio", exact: "2.101.2"),
        .package(url: "https://github.com/apple/swift-nio-extras", exact: "1.35.2"),
        .package(url: "https://github.com/apple/swift-nio-ssl", exact: "2.37.6"),
        .package(url: "https://github.com/apple/swift-system", exact: "1.8.1"),
        .package(url: "https://github.com/hummingbird-project/hummingbird", exact: "2.28.1", traits: []),
        .package(url: "https://github.com/swift-server/async-http-client", exact: "1.37.0"),
        .package(url: "https://github.com/swift-server/swift-service-lifecycle", exact: "2.13.0"),
        .package(url: "https://github.com/swiftlang/swift-subprocess", exact: "1.0.2", traits: []),
    ] + indirectLibraries.map(\.pin),
    // A module may depend only on modules that come after it in this list.
    targets: [
        .executableTarget(
            name: "trivet",
            dependencies: ["Commands"] + indirectLibraries.map(\.mention),
            swiftSettings: settings,
            linkerSettings: compactLinking
        ),
        module(
            "Commands",
            [
                "Lab", "Migration", "Import", "Agent", "Console", "Operations", "Workspace", "Router", "Trust",
                "DataStores", "AgentAPI", "Platform", "Systems", "Hosts", "Engines", "Planning", "Estate",
                "EngineTypes", "Escaping", argumentParser,
            ]
        ),
        module(
            "Lab",
            ["Platform", "Systems", "Hosts", "Planning", "Estate", "Escaping"],
            files: ["Base/debian-sources.sh", "Base/plain.sh", "Base/prepared.sh", "Base/virtual.sh", "Boot/entry.sh"]
        ),
        module(
            "Migration",
            [
                "Import", "Operations", "Workspace", "Trust", "DataStores", "AgentAPI", "Platform", "Systems", "Hosts",
                "Engines", "Planning", "Estate", "EngineTypes", "Escaping", "Timeouts", crypto,
            ],
            files: [
                "CutOver/inventory.sh", "CutOver/inventory-database.sh", "CutOver/inventory-paths.sh",
                "CutOver/inventory-references.sh", "CutOver/inventory-writers.sh", "CutOver/old.sh",
                "CutOver/old-database.sh", "CutOver/old-finish.sh", "CutOver/old-web.sh",
            ]
        ),
        module("Import", ["Estate", "Escaping"]),
        module(
            "Agent",
            [
                "Router", "Systemd", "DataStores", "AgentAPI", "Platform", "Systems", "Hosts", "RouterProtocol",
                "Engines", "Planning", "Estate", "EngineTypes", "Escaping", "Timeouts", "CSQLite", "CZlib", crypto,
                cryptoExtras,
                x509, asn1, logging, lifecycle, httpClient, nioCore, nioHTTP, nioPosix, nioTLS, nioSSL, hummingbird,
                hummingbirdCore, hummingbirdTLS, httpTypes,
            ]
        ),
        module(
            "Console",
            [
                "AgentAPI", "Platform", "Systems", "Hosts", "Engines", "Planning", "Estate", "EngineTypes", "Escaping",
                logging, httpClient, nioCore, hummingbird, httpTypes,
            ],
            files: ["Assets/icon.svg", "Assets/script.js", "Assets/style.css"]
        ),
        module(
            "Operations",
            [
                "Workspace", "Trust", "DataStores", "AgentAPI", "Platform", "Systems", "Hosts", "Engines", "Planning",
                "Estate", "EngineTypes", "Escaping", "Timeouts",
            ],
            files: ["Operators/logins.sh"]
        ),
        module(
            "Workspace",
            [
                "Trust", "Systems", "Hosts", "Engines", "Planning", "Estate", "EngineTypes", "Escaping", "Timeouts",
                crypto,
            ]
        ),
        module(
            "Router",
            [
                "RouterProtocol", "Systemd", "Escaping", "CZlib", nioCore, nioHTTP, nioPosix, nioSSL, system, crypto,
                logging,
                lifecycle, unixSignals,
            ],
            // Runtime exclusivity checks take a quarter of the router's instructions. The unit tests still run with them.
            options: [.unsafeFlags(["-enforce-exclusivity=unchecked"], .when(configuration: .release))]
        ),
        .target(name: "CProgram", exclude: ["README.md"]),
        .systemLibrary(name: "CLinux"),
        .systemLibrary(name: "CSQLite", providers: [.apt(["libsqlite3-dev"])]),
        .systemLibrary(name: "CYAML", providers: [.apt(["libyaml-dev"])]),
        .systemLibrary(name: "CZlib", providers: [.apt(["zlib1g-dev"])]),
        module("Systemd"),
        module("Trust", ["Platform", "Systems", "Hosts", "Planning", "Estate", crypto, x509, asn1]),
        module(
            "DataStores",
            [
                "AgentAPI", "Platform", "Systems", "Hosts", "Engines", "Planning", "Estate", "EngineTypes", "Escaping",
                "Timeouts",
            ],
            files: ["Volumes/volumes.sh"]
        ),
        module("AgentAPI", ["Platform", "Systems", "Planning", "EngineTypes"]),
        module(
            "Platform",
            ["Systems", "SystemsCommon", "RouterProtocol", "Planning", "Estate", "EngineTypes", "Escaping"],
            files: [
                "LogSearch/search.sh", "PackageUpdates/packages.sh", "Preflight/inventory.sh", "Proposal/survey.sh",
            ]
        ),
        module(
            "Systems",
            ["SystemsCommon", "RouterProtocol", "Planning", "Estate", "EngineTypes", "Escaping", "Timeouts"],
            files: [
                "Backups/Dumps/client-mariadb.sh", "Backups/Dumps/client-postgres.sh", "Backups/Dumps/dump-client.sh",
                "Backups/backups.sh", "Database/dump.sh",
                "Database/member.sh", "Edge/links.sh", "Edge/records.sh", "Edge/relay.sh",
                "Failover/lead.sh",
                "Failover/resume-nodes.sh",
                "ImageUpdates/copies.sh", "Mesh/mesh.sh", "Monitoring/Rules/alerts.yml",
                "Monitoring/Rules/galera-alerts.yml",
                "Monitoring/Rules/mariadb-alerts.yml", "Monitoring/Rules/postgres-alerts.yml",
                "Postgres/archive.sh", "Postgres/postgres.sh", "Registry/builder.sh", "Registry/cleanup.sh",
                "Registry/image.sh",
                "Servers/install.sh",
                "Servers/servers.sh",
                "Stacks/seed.sh", "Storage/ceph.sh", "Storage/ceph-file.sh", "Storage/osd-disk.sh",
                "Storage/speaker.py",
                "Volumes/fsync-guard.bt", "Volumes/live-copy.sh", "Volumes/transfer.sh",
                "Stacks/takeover.sh",
            ]
        ),
        module("SystemsCommon", ["Planning", "Estate", "EngineTypes", "Escaping"]),
        module(
            "Hosts",
            [
                "Engines", "Planning", "Estate", "EngineTypes", "Escaping", "Timeouts", "CLinux", "CProgram",
                subprocess,
                system, crypto,
            ],
            files: ["Session/bootstrap.sh"]
        ),
        module("RouterProtocol"),
        module(
            "Engines",
            [
                "EngineTypes", "Escaping", "Timeouts", system, httpClient, nioCore, nioHTTP, nioCompression, nioPosix,
                nioSSL,
            ]
        ),
        module("Planning", ["Estate", "EngineTypes", "Escaping", "Timeouts", crypto]),
        module("Estate", ["CYAML", "Escaping", "Timeouts", crypto]),
        module("EngineTypes", ["Escaping"]),
        module("Escaping"),
        module("Timeouts"),
        .executableTarget(
            name: "growth",
            dependencies: ["Console", "Platform", "Systems", "Planning", "Estate"],
            path: "bench/helpers/Growth",
            swiftSettings: settings
        ),
        .target(
            name: "TestSupport",
            dependencies: ["Hosts", "Planning", "Estate", "EngineTypes", "Timeouts"],
            path: "Tests/TestSupport",
            swiftSettings: settings
        ),
        tests("Escaping", ["TestSupport", "Hosts", "Planning", "Estate"]),
        tests("Estate", ["TestSupport"], exclude: ["Golden"]),
        tests("Planning", ["Estate", "EngineTypes", "Escaping"]),
        tests("Hosts", ["TestSupport", "Engines", "Planning", "Estate", "Timeouts"]),
        tests(
            "Systems",
            [
                "TestSupport", "AgentAPI", "Platform", "Hosts", "RouterProtocol", "Engines", "Planning", "Estate",
                "EngineTypes", "Escaping", "Timeouts",
            ],
            exclude: ["Golden"]
        ),
        tests("Console", ["Platform", "Systems", "Engines", "Planning", "Estate", "EngineTypes"]),
        tests(
            "Operations",
            [
                "TestSupport", "Commands", "Migration", "Import", "Workspace", "Trust", "DataStores", "AgentAPI",
                "Platform", "Systems", "Hosts", "Engines", "Planning", "Estate", "EngineTypes", "Escaping",
            ]
        ),
        tests("Trust", ["Systems", "Planning", "Estate", crypto]),
        tests(
            "Engines",
            ["TestSupport", "EngineTypes", "Timeouts", httpClient, nioCore, nioHTTP],
            exclude: ["Recorded"]
        ),
        tests(
            "Agent",
            [
                "TestSupport", "Systemd", "DataStores", "AgentAPI", "Platform", "Systems", "Hosts", "RouterProtocol",
                "Engines", "Planning", "Estate", "EngineTypes", "Timeouts", crypto, logging, lifecycle, httpClient,
                nioCore, nioEmbedded, nioPosix, nioTLS, "Console", "Escaping", hummingbird, httpTypes,
            ],
            exclude: ["Golden"]
        ),
        tests(
            "Router",
            ["TestSupport", "Hosts", "Planning", "RouterProtocol", logging, nioCore, nioEmbedded, nioHTTP, nioPosix]
        ),
        tests("Import", ["TestSupport", "Estate"]),
        tests("Migration", ["TestSupport", "Import", "Hosts", "Engines", "Planning", "Estate", "EngineTypes"]),
        .testTarget(
            name: "FuzzTests",
            dependencies: ["TestSupport", "Migration", "Import", "Router", "Hosts", "Estate", "Escaping", nioCore],
            swiftSettings: settings
        ),
        tests("Lab", ["TestSupport", "Hosts", "Planning", "Estate", "Escaping"], exclude: ["Golden"]),
        tests(
            "Commands",
            [
                "TestSupport", "Migration", "Operations", "Workspace", "Trust", "Platform", "Systems", "Hosts",
                "Engines", "RouterProtocol", "Planning", "Estate", "EngineTypes", "Escaping", "Timeouts", "Lab",
                argumentParser,
            ]
        ),
        .testTarget(
            name: "SimulationTests",
            dependencies: [
                "TestSupport", "Agent", "Router", "Systems", "Hosts", "RouterProtocol", "Engines", "Planning", "Estate",
                "EngineTypes", "Timeouts", logging, lifecycle, httpClient, nioCore, nioEmbedded, nioHTTP, hummingbird,
                httpTypes, "Platform",
            ],
            swiftSettings: settings
        ),
        .testTarget(
            name: "EndToEndTests",
            dependencies: ["TestSupport", "Platform", "Systems", "Hosts", "Planning", "Estate"],
            exclude: ["areas.txt", "schedule.txt"],
            swiftSettings: settings
        ),
    ]
)
