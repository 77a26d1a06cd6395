/// What happens inside a base system's tree while it is made. Run by `sh -s` in a chroot; packages are the arguments.
package enum BaseScripts {
    /// Debian as hosters deliver it, and the packages downloaded.
    package static let plain = String(decoding: PackageResources.plain_sh, as: UTF8.self)
    /// The same with everything installed; nothing starts, neither now nor at boot.
    package static let prepared = String(decoding: PackageResources.prepared_sh, as: UTF8.self)
    /// Turns either into the system of a virtual machine. Its arguments are the release and the kind of base system.
    package static let virtual = String(decoding: PackageResources.virtual_sh, as: UTF8.self)
}
