import Engines
import Estate
import Testing

@testable import Migration

@Suite struct `The proxy settings of an adopted container` {
    @Test func `never give an open route in an adoption`() throws {
        let adoption = try AdoptionTests.adopted { container, _ in
            container["Config"]["Labels"]["traefik.http.routers.r.middlewares"] = "gate@file"
        }
        let entry = try #require(adoption.entries.first)
        #expect(entry.routes.isEmpty)
        #expect(entry.decisions.joined().contains("wiki.example has no route"))
    }

    @Test(arguments: [true, false])
    func `are adopted as open routes only if Traefik exposed the container`(isExposed: Bool) throws {
        let adoption = try AdoptionTests.adopted { container, _ in
            container["Config"]["Image"] = .string("traefik:3@sha256:" + String(repeating: "a", count: 64))
            container["Config"]["Cmd"] = [.string("--providers.docker.exposedByDefault=\(isExposed)")]
            container["Config"]["Labels"]["traefik.http.routers.r.rule"] = "Host(`wiki.example`)"
        }
        let entry = try #require(adoption.entries.first)
        #expect(entry.routes.isEmpty != isExposed, "\(entry.decisions)")
    }

    @Test(arguments: [("--log.level=INFO", true), ("--entrypoints.a.http.tls.options=clients@file", false)])
    func `are adopted as open routes only if Traefik's own settings are understood`(flag: String, isOpen: Bool) throws {
        let adoption = try AdoptionTests.adopted { container, _ in
            container["Config"]["Image"] = .string("traefik:3@sha256:" + String(repeating: "a", count: 64))
            container["Config"]["Cmd"] = [.string(flag)]
            container["Config"]["Labels"]["traefik.enable"] = "true"
        }
        let entry = try #require(adoption.entries.first)
        #expect(entry.routes.isEmpty != isOpen, "\(entry.decisions)")
    }
}
