package import Estate

/// A provider of servers, for one estate. Nothing is remembered: every call looks at what is there, and may be repeated after any interruption.
package protocol Cloud: Sendable {
    /// The estate's own, and strangers that have one of these names.
    func servers(named: [String]) async throws -> [CloudServer]
    func catalogue() async throws -> CloudCatalogue
    /// Makes what is missing of a server, with its network and volumes, and starts it unless it has been entered before.
    func provide(_ order: ServerOrder) async throws -> CloudServer
    /// Notes that it has its lasting host key, and links to so many volumes.
    func note(entered server: CloudServer) async throws
    /// Switches it off, and frees its name and addresses for another.
    func retire(_ server: CloudServer) async throws
    /// With its volumes and its public address.
    func delete(_ server: CloudServer) async throws
    /// The estate's public addresses that no server has. They cost money all the same.
    func spareAddresses() async throws -> [CloudAddress]
    func delete(_ address: CloudAddress) async throws
    /// Switches it off, and makes the image that later servers begin from.
    func snapshot(_ server: CloudServer) async throws
}

package struct CloudServer: Sendable, Equatable, Codable {
    package struct Volume: Sendable, Equatable, Codable {
        package var id: String
        package var gigabytes: Int
        package var device: String

        package init(id: String, gigabytes: Int, device: String) {
            self.id = id
            self.gigabytes = gigabytes
            self.device = device
        }
    }

    package var id: String
    package var name: String
    /// Nil for one that was replaced, or makes an image.
    package var host: String?
    /// Whether Trivet made it for this estate.
    package var isOwn = true
    package var type: String
    package var location: String
    /// The provider's word, such as `running` or `off`.
    package var state: String
    package var address: String?
    package var privateAddress: String?
    package var volumes: [Volume] = []
    /// Its host keys are derived from it and the estate's secrets.
    package var nonce = ""
    /// How many volumes it had when it was last entered; nil before that.
    package var entered: Int?

    package init(
        id: String,
        name: String,
        host: String? = nil,
        isOwn: Bool = true,
        type: String,
        location: String,
        state: String,
        address: String? = nil,
        privateAddress: String? = nil,
        volumes: [Volume] = [],
        nonce: String = "",
        entered: Int? = nil
    ) {
        self.id = id
        self.name = name
        self.host = host
        self.isOwn = isOwn
        self.type = type
        self.location = location
        self.state = state
        self.address = address
        self.privateAddress = privateAddress
        self.volumes = volumes
        self.nonce = nonce
        self.entered = entered
    }
}

/// A public address that is ordered apart from its server, and outlives it.
package struct CloudAddress: Sendable, Equatable {
    package var id: String
    package var name: String
    package var address: String

    package init(id: String, name: String, address: String) {
        self.id = id
        self.name = name
        self.address = address
    }

    /// The name of a server's address. An address cannot leave its location.
    package static func name(ofServer server: String, at location: String) -> String { "\(server)-\(location)" }

    package var note: String {
        "the public address \(address) is billed but unused; `trivet server delete \(address)` releases it"
    }
}

package struct ServerOrder: Sendable {
    /// The private network to join, and the server's address in it.
    package struct PrivateNetwork: Sendable {
        package var range: AddressRange
        package var address: String
    }

    package var name: String
    package var host: String?
    package var type: String
    package var location: String
    /// The provider's name or ID.
    package var image: String
    package var network: PrivateNetwork?
    /// In gigabytes.
    package var volumes: [Int] = []
    /// The operator's public SSH keys.
    package var keys: [String] = []
    package var nonce = ""
    /// For cloud-init.
    package var userData = Secret("")
}

/// What can be ordered. Prices are for a month, with VAT.
package struct CloudCatalogue: Sendable {
    /// A snapshot to create servers from, and the disk size in gigabytes that it needs.
    package struct PreparedImage: Sendable {
        package var id: String
        package var disk: Int

        package init(id: String, disk: Int) {
            self.id = id
            self.disk = disk
        }
    }

    package struct Offer: Sendable {
        package var type: String
        package var location: String
        var cores: Int
        /// In gigabytes, as the disk.
        var memory: Int
        var disk: Int
        var price: Double
        package var isAvailable = true
        /// The day from which the provider no longer sells it here, such as `2027-03-01`.
        var retirement: String?
        var isRetired = false

        package init(
            type: String,
            location: String,
            cores: Int,
            memory: Int,
            disk: Int,
            price: Double,
            isAvailable: Bool = true,
            retirement: String? = nil,
            isRetired: Bool = false
        ) {
            self.type = type
            self.location = location
            self.cores = cores
            self.memory = memory
            self.disk = disk
            self.price = price
            self.isAvailable = isAvailable
            self.retirement = retirement
            self.isRetired = isRetired
        }
    }

    /// Those that this program runs on.
    package var offers: [Offer]
    var currency: String
    var gigabytePrice: Double = 0
    var imageGigabytePrice: Double = 0
    /// The network zone of each location. A private network reaches only the locations of one zone.
    var zones: [String: String] = [:]
    var addressPrices: [String: Double] = [:]
    /// The estate's newest prepared image, and the disk that it needs.
    var image: PreparedImage?

    package init(
        offers: [Offer],
        currency: String,
        gigabytePrice: Double = 0,
        imageGigabytePrice: Double = 0,
        zones: [String: String] = [:],
        addressPrices: [String: Double] = [:],
        image: PreparedImage? = nil
    ) {
        self.offers = offers
        self.currency = currency
        self.gigabytePrice = gigabytePrice
        self.imageGigabytePrice = imageGigabytePrice
        self.zones = zones
        self.addressPrices = addressPrices
        self.image = image
    }

    package func offer(_ type: String, at location: String) -> Offer? {
        offers.first { $0.type == type && $0.location == location }
    }

    package func price(of offer: Offer?, gigabytes: Int) -> Double {
        (offer.map { $0.price + (addressPrices[$0.location] ?? 0) } ?? 0) + Double(gigabytes) * gigabytePrice
    }

    package func text(_ price: Double) -> String {
        let cents = Int(max(0, min(1e12, price.isFinite ? price * 100 : 0)).rounded())
        return "\(cents / 100).\(cents % 100 / 10)\(cents % 10) \(currency)"
    }

    /// A location that the provider does not know is in no other zone.
    func isSameZone(_ location: String, _ other: String) -> Bool {
        zones[location] == nil || zones[other] == nil || zones[location] == zones[other]
    }

    /// Warns of a type that can still be ordered, but not for long.
    package func retirementNote(of type: String, at location: String) -> String? {
        guard let offer = offer(type, at: location), offer.isAvailable, let day = offer.retirement else { return nil }
        return "\(type) can be ordered in \(location) only until \(day); after that, a replacement needs another `type`"
    }

    package struct Unavailability: Sendable {
        package var what: String
        package var next: String
    }

    /// Why it cannot be ordered, and what else fits; nil where it can.
    package func lack(of type: String, at location: String) -> Unavailability? {
        let wanted = offer(type, at: location)
        let like = offers.first { $0.type == type }
        guard wanted?.isAvailable != true else { return nil }
        let fitting = offers.filter { $0.isAvailable && $0.cores >= like?.cores ?? 0 && $0.memory >= like?.memory ?? 4 }
            .sorted { $0.price < $1.price }
        let others =
            fitting.filter { $0.location == location }.prefix(3).map {
                "`type: \($0.type)` (\($0.cores) cores, \($0.memory) GB, \(text($0.price)))"
            }
            + fitting.filter { $0.type == type && isSameZone($0.location, location) }.map {
                "`location: \($0.location)`"
            }
        return Unavailability(
            what: wanted == nil
                ? "\(location) has no server type \(type) for this program's processor"
                : "\(type) is \(wanted?.isRetired == true ? "no longer sold" : "sold out") in \(location)",
            next: others.isEmpty
                ? "nothing else fits: check both names, or try again later"
                : "write \(others.joined(separator: " or "))"
        )
    }
}
