import DataStores
import Estate
import Planning
import Systems

/// A plain directory without any volume.
struct EmptyVolumes: LocalVolumes {
    func config() -> VolumeConfig { VolumeConfig(engine: .directory) }
    func list(within seconds: Double) -> [String] { [] }
    func makeSnapshot(_ snapshot: String, of name: String) throws {
        throw Failure(.invalid, "there is no volume \(name)")
    }
}
