// Every user of this module also needs the types that all systems share.
@_exported public import SystemsCommon
