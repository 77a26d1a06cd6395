import EngineTypes
import Escaping
import Estate
import FoundationEssentials

/// One of the operator's dashboards, converted from Grafana's export to the form that Grafana can provision.
struct DashboardFile {
    /// The size limit of a Swarm config in Docker's manual. Newer versions of Docker allow more.
    private static let sizeLimit = 500 << 10
    private static let exportAgain = "export the dashboard again, with the model Classic or V2 Resource"

    /// The path relative to the directory of dashboards.
    let path: String
    let title: String
    /// The dashboard's identifier. It is empty if Grafana is to choose one.
    let uid: String
    let content: String

    /// - Throws: ``FileRefusal`` if Grafana or Swarm would reject the dashboard.
    init(_ text: String, path: String) throws {
        guard let export = try? JSONDecoder().decode(JSONValue.self, from: Data(text.utf8)) else {
            throw FileRefusal("invalid JSON", "find the error with `jq . FILE`, or export the dashboard again")
        }
        let model = try Self.fillingInputs(of: Self.unwrapped(export))
        self.path = path
        title = model["title"].text ?? model["spec"]["title"].text ?? ""
        uid = model["uid"].text ?? model["metadata"]["name"].text ?? ""
        // A downloaded dashboard must not obtain the stack's password through a placeholder.
        content = StatusCoding.encoder().text(model).replacingBytes("{trivet:", with: #"{trivet\u003a"#)
        guard !title.isEmpty else { throw FileRefusal("the dashboard has no `title`", Self.exportAgain) }
        guard model.members["elements"] == nil else {
            throw FileRefusal(
                "Grafana cannot provision a V2 dashboard without `apiVersion` and `spec`",
                Self.exportAgain
            )
        }
        guard Self.isValid(uid: uid) else {
            throw FileRefusal("`\(uid)` is not a valid uid", "use up to 40 letters, digits, `-` and `_`")
        }
        let size = content.utf8.count
        guard size < Self.sizeLimit else {
            throw FileRefusal(
                "the dashboard is \(size / 1024) KiB without its indentation, but the limit is \(Self.sizeLimit / 1024) KiB",
                "split the dashboard, or import it in Grafana instead"
            )
        }
    }

    private static func isValid(uid: String) -> Bool {
        uid.utf8.count <= 40 && Escape.url(uid) == uid && !uid.containsByte(of: ".~")
    }

    /// Removes the envelope of Grafana's API, and the references to the database and folders of the exporting Grafana.
    private static func unwrapped(_ export: JSONValue) -> JSONValue {
        let inner = export["dashboard"].members
        var members = inner.isEmpty ? export.members : inner
        members["id"] = nil
        if let metadata = members["metadata"] { members["metadata"] = .object(["name": metadata["name"]]) }
        return .object(members)
    }

    /// Fills in the values that Grafana's import dialog would ask for. Provisioning leaves them unresolved.
    private static func fillingInputs(of model: JSONValue) throws -> JSONValue {
        var values: [String: String] = [:]
        let variables: [JSONValue] = model["templating"]["list"].items
        // Some published dashboards use this input without declaring it.
        let usualInput = "DS_PROMETHEUS"
        if !variables.contains(where: { $0["name"].text == usualInput }) { values[usualInput] = GrafanaFiles.sourceUID }
        for input in model["__inputs"].items {
            let name = input["name"].text ?? ""
            switch input["pluginId"].text ?? "" {
            case "": values[name] = input["value"].text ?? ""
            case "prometheus": values[name] = GrafanaFiles.sourceUID
            case "__expr__": values[name] = "__expr__"
            case let plugin:
                throw FileRefusal(
                    "the input `\(name)` needs a `\(plugin)` data source, but Trivet provides only Prometheus",
                    "replace `${\(name)}` with the uid of your own data source, and remove the input from `__inputs`"
                )
            }
        }
        var members = model.members
        members["__inputs"] = nil
        return filling(.object(members), with: values)
    }

    private static func filling(_ value: JSONValue, with values: [String: String]) -> JSONValue {
        switch value {
        case .array(let items): .array(items.map { filling($0, with: values) })
        case .object(let members): .object(members.mapValues { filling($0, with: values) })
        case .string(let text): .string(expanding(text, with: values))
        case .null, .bool, .integer, .number: value
        }
    }

    private static func expanding(_ text: String, with values: [String: String]) -> String {
        let pieces = text.splitBytes(at: "${", keepingEmpty: true)
        var expanded = pieces.first ?? ""
        for piece in pieces.dropFirst() {
            if let value = values[piece.bytes(before: "}")], let rest = piece.bytes(after: "}") {
                expanded += value + rest
            } else {
                expanded += "${" + piece
            }
        }
        return expanded
    }
}
