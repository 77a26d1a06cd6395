import FoundationEssentials
import Planning
import Testing

extension EndToEnd.Updates {
    private static let foreignShop = "other.example:5001/shop"

    @Test func `a third-party image changes only with an update or a new line, and both can be rolled back`()
        async throws
    {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            try await Self.startOtherRegistry(in: lab)
            try await lab.pushShop("one", to: "\(Self.foreignShop):kept")
            let without = try lab.read("trivet.yaml")
            let keys = "compose: stacks/shop.yaml, routes: { shop.example: 'web:80' }, published: true"
            let with = without + "  shop: { \(keys) }\n"
            try lab.write("stacks/shop.yaml", Self.shopWithVolume)
            try await Self.apply(with, to: lab, serving: "one")

            try await lab.pushShop("two", to: "\(Self.foreignShop):kept")
            try lab.edit("stacks/shop.yaml", "round: a", "round: b")
            try await Self.apply(with, to: lab, serving: "one")
            try await lab.trivet("deploy", "shop", "--yes").expect(0).says("Nothing to do", "trivet update apply shop")
            try lab.write("trivet.yaml", without)
            try await lab.trivet("apply", "--yes").expect(0)
            try await Self.apply(with, to: lab, serving: "one")

            try await lab.trivet("update", "apply", "shop", "--yes", timeout: 500).expect(0)
            #expect(try await lab.shop() == "two")
            try await lab.trivet("plan", "--exit-code").expect(0)

            try await lab.pushShop("three", to: "\(Self.foreignShop):next")
            try lab.edit("stacks/shop.yaml", ":kept", ":next")
            try await lab.trivet("deploy", "shop", "--yes").expect(0).says("may migrate the stack's data")
            try await lab.trivet("update", "rollback", "shop_web", "--with-data", "--yes", timeout: 500).expect(0)
            try await eventually("the old image serves", within: .seconds(60)) { try await lab.shop() == "two" }
            try await lab.onAll("systemctl stop other")
            try await lab.on(lab.names[0], "rm -r /srv/trivet/other").expect(0)
        }
    }

    private static let shopWithVolume = """
        services:
          web:
            image: \(foreignShop):kept
            labels: { round: a }
            volumes: ['kept:/kept']
        volumes: { kept: {} }
        """

    private static func apply(_ estate: String, to lab: TestLab, serving page: String) async throws {
        try lab.write("trivet.yaml", estate)
        try await lab.trivet("apply", "--yes").expect(0)
        try await eventually("the shop says \(page)", within: .seconds(30)) { try await lab.shop() == page }
    }
}
