// No system can be spoken of without what all of them share.
@_exported public import SystemsCommon
