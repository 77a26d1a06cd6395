import Hosts
import Planning

extension TestLab {
    /// Builds MariaDB, PostgreSQL and OpenSSH images from Debian's packages, and pushes them to the lab's registry.
    func pushServerImages() async throws { try await pushImages(recipe: "servers") }

    /// Builds and pushes the images of a directory in `Tests/Applications`.
    func pushImages(recipe: String) async throws {
        var environment = Self.surroundings(name)
        environment["RECIPE_DIRECTORY"] = "\(UnderTest.project)/Tests/Applications/\(recipe)"
        let push = "\(UnderTest.project)/examples/weather/images/push"
        try await Shell.check(
            Command(push, [directory], environment: environment, timeout: 900),
            what: "pushing the images of \(recipe)"
        )
    }
}
