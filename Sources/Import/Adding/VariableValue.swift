/// The value that a catalogue's conventions give to a variable.
struct VariableValue {
    var text: String
    var isSecret: Bool
}
