package import Estate
package import Planning

/// A cloud provider that supplies one estate's servers. Implementations keep no state, so every call is safe to repeat
/// after an interruption.
package protocol Cloud: Sendable {
    /// Lists the estate's servers, and any other servers in the account that have one of these names.
    func servers(named: [String]) async throws -> [CloudServer]
    func catalogue() async throws -> CloudCatalogue
    /// Creates a server, its network and its volumes if they are missing. Starts the server unless Trivet has already
    /// set it up.
    func provide(_ request: ProvisioningRequest) async throws -> CloudServer
    /// Records at the provider that the server is set up: it has its permanent SSH host key, and symlinks for its
    /// current number of volumes.
    func note(entered server: CloudServer) async throws
    /// Powers a server off and frees its name and addresses for a replacement.
    func retire(_ server: CloudServer) async throws
    /// Deletes a server together with its volumes and its public address.
    func delete(_ server: CloudServer) async throws
    /// Lists the estate's public addresses that are not assigned to a server but are still billed.
    func spareAddresses() async throws -> [CloudAddress]
    func delete(_ address: CloudAddress) async throws
    /// Powers a server off and takes the snapshot from which later servers are created.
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
    /// The estate host that runs on this server, or nil if the server was replaced or only builds an image.
    package var host: String?
    /// Whether Trivet created the server for this estate.
    package var isOwn = true
    package var type: String
    package var location: String
    /// The state as the provider reports it, such as `running` or `off`.
    package var state: String
    package var address: String?
    package var privateAddress: String?
    package var volumes: [Volume] = []
    /// The value from which, together with the estate's secrets, the server's SSH host keys are derived.
    package var nonce = ""
    /// The number of volumes when Trivet last set the server up over SSH, or nil before the first setup.
    package var entered: Int?

    package init(id: String, name: String, type: String, location: String, state: String) {
        self.id = id
        self.name = name
        self.type = type
        self.location = location
        self.state = state
    }
}

/// A public IP address that is provisioned separately from its server and outlives it.
package struct CloudAddress: Sendable, Equatable {
    package var id: String
    package var name: String
    package var address: String

    package init(id: String, name: String, address: String) {
        self.id = id
        self.name = name
        self.address = address
    }

    /// Returns the resource name of a server's address. It includes the location, because addresses cannot move between
    /// locations.
    package static func name(ofServer server: String, at location: String) -> String { "\(server)-\(location)" }

    package var note: String {
        "the public address \(address) is billed but unused; `trivet server delete \(address)` releases it"
    }
}

package struct ProvisioningRequest: Sendable {
    /// The private network to join, and the server's address in it.
    package struct PrivateNetwork: Sendable {
        package var range: AddressRange
        package var address: String
    }

    package var name: String
    package var host: String?
    package var type: String
    package var location: String
    /// The provider's name or ID of the operating system image.
    package var image: String
    package var network: PrivateNetwork?
    /// The size of each volume, in gigabytes.
    package var volumes: [Int] = []
    /// The operator's public SSH keys.
    package var keys: [String] = []
    package var nonce = ""
    /// The user data for cloud-init.
    package var userData = Secret("")
}

/// The provider's server types and prices. Prices are monthly and include VAT.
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
        var processor: Processor
        var cores: Int
        /// The memory size, in gigabytes. `disk` uses the same unit.
        var memory: Int
        var disk: Int
        var price: Double
        package var isAvailable = true
        /// The date from which the provider no longer sells this type at this location, such as `2027-03-01`.
        package var retirement: String?
        package var isRetired = false

        package init(
            type: String,
            location: String,
            processor: Processor,
            cores: Int,
            memory: Int,
            disk: Int,
            price: Double
        ) {
            self.type = type
            self.location = location
            self.processor = processor
            self.cores = cores
            self.memory = memory
            self.disk = disk
            self.price = price
        }
    }

    package var offers: [Offer]
    var currency: String
    package var gigabytePrice: Double = 0
    package var imageGigabytePrice: Double = 0
    /// The network zone of each location. A private network reaches only the locations of one zone.
    package var zones: [String: String] = [:]
    package var addressPrices: [String: Double] = [:]
    /// For each processor, the newest snapshot from which the estate's servers can be created.
    package var images: [Processor: PreparedImage] = [:]
    /// The processors for which this installation of Trivet has a program.
    var supportedProcessors: [Processor]

    package init(offers: [Offer], currency: String, supportedProcessors: [Processor]) {
        self.offers = offers
        self.currency = currency
        self.supportedProcessors = supportedProcessors
    }

    package func offer(_ type: String, at location: String) -> Offer? {
        offers.first { $0.type == type && $0.location == location }
    }

    /// Returns the processor of a server type. An unknown type counts as having the processor of this machine.
    func processor(of type: String) -> Processor { offers.first { $0.type == type }?.processor ?? .own }

    package func price(of offer: Offer?, gigabytes: Int) -> Double {
        (offer.map { $0.price + (addressPrices[$0.location] ?? 0) } ?? 0) + Double(gigabytes) * gigabytePrice
    }

    package func text(_ price: Double) -> String {
        let cents = Int(max(0, min(1e12, price.isFinite ? price * 100 : 0)).rounded())
        return "\(cents / 100).\(cents % 100 / 10)\(cents % 10) \(currency)"
    }

    /// Whether two locations share a network zone. Returns true if either location is unknown.
    func isSameZone(_ location: String, _ other: String) -> Bool {
        zones[location] == nil || zones[other] == nil || zones[location] == zones[other]
    }

    /// Returns a warning if a server type is still available but is about to be discontinued.
    package func retirementNote(of type: String, at location: String) -> String? {
        guard let offer = offer(type, at: location), offer.isAvailable, let day = offer.retirement else { return nil }
        return "\(type) is available in \(location) only until \(day); after that, a replacement needs another `type`"
    }

    package struct Unavailability: Sendable {
        package var what: String
        package var next: String
    }

    /// Explains why a server type is unavailable and suggests alternatives. Returns nil if it is available.
    package func lack(of type: String, at location: String) -> Unavailability? {
        let wanted = offer(type, at: location)
        let like = offers.first { $0.type == type }
        guard wanted?.isAvailable != true else { return nil }
        let available = offers.filter { $0.isAvailable && $0.processor == processor(of: type) }
        let fitting = available.filter { $0.cores >= like?.cores ?? 0 && $0.memory >= like?.memory ?? 4 }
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
                ? "\(location) has no server type \(type)"
                : "\(type) is \(wanted?.isRetired == true ? "no longer sold" : "sold out") in \(location)",
            next: others.isEmpty
                ? "check `type` and `location`, or try again later; no alternative is available"
                : "set \(others.joined(separator: " or "))"
        )
    }
}
