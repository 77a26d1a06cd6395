/// The console's icon, script and style sheet, which are embedded without a build step. The style reserves colour for
/// problems, and also marks every state with a symbol and a word.
enum Assets {
    static let icon = String(decoding: PackageResources.icon_svg, as: UTF8.self)
    static let script = String(decoding: PackageResources.script_js, as: UTF8.self)
    static let style = String(decoding: PackageResources.style_css, as: UTF8.self)
}
