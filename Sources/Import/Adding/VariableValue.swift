/// The value that an application template supplies or generates for a variable.
struct VariableValue {
    var text: String
    var isSecret: Bool
}
