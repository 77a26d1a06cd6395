import Hosts
import Planning
import Testing

extension EndToEnd.Faults {
    @Test func `random faults under load lose, double and mix up nothing that was acknowledged`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            let surroundings = TestLab.surroundings(lab.name)
            let seed = Int.random(in: 1...9999)
            print("To repeat these faults, run: Tests/Drills/faults \(seed) 5")
            let faults = Command(
                "\(UnderTest.project)/Tests/Drills/faults",
                ["\(seed)", "5"],
                environment: surroundings,
                timeout: 1000
            )
            try await Shell.run(faults).expect(0).says("0 wrong")
        }
    }
}
