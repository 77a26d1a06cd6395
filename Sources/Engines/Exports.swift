// Re-export `EngineTypes`, because every client in this module takes and returns its types.
@_exported public import EngineTypes
