// Every client takes and returns these values.
@_exported public import EngineTypes
