extension ServiceConversion {
    /// `command` and `entrypoint` as Docker is to read them: it splits a text into words otherwise than Compose.
    func invocation(_ mapping: MappingCursor) {
        for key in ["command", "entrypoint"] {
            guard let cursor = mapping[key], !cursor.isList, let text = output[key]?.text else { continue }
            guard ShellWords.escapingHashes(in: stack.secrets.seal(text).reveal()) != nil else {
                cursor.fault(
                    "a quote or a backslash at its end is left open",
                    "close the quote, or write a list of words"
                )
                continue
            }
            // A secret may begin with one.
            let escaped = ShellWords.escapingHashes(in: text) { [secrets = stack.secrets] in
                $0.first == "#"
                    || !($0.first?.isASCII ?? true) && secrets.seal(String($0.prefix(12))).reveal().first == "#"
            }
            output[key] = escaped.map(YAMLValue.text)
        }
        clearEntryPoint(mapping["entrypoint"])
    }

    /// Swarm leaves an empty entry point out, and the image's own would run.
    private func clearEntryPoint(_ cursor: Cursor?) {
        guard let cursor, let entryPoint = output["entrypoint"], Self.isBlank(entryPoint) else { return }
        output["entrypoint"] = nil
        guard let command = output["command"], !Self.isBlank(command) else {
            return cursor.fault("Swarm cannot clear the image's entry point", "write what is to run as `entrypoint`")
        }
        cursor.note("`command` is made the entry point: Swarm cannot clear the image's own")
        output["entrypoint"] = command
        output["command"] = nil
    }

    private static func isBlank(_ words: YAMLValue) -> Bool {
        if case .list(let items) = words { items.isEmpty } else { words.text?.allSatisfy(\.isWhitespace) ?? true }
    }
}

/// A command that is written as one text.
enum ShellWords {
    /// With a backslash before each `#` that begins a word: Docker would take the rest for a comment, Compose does not. Nil where a
    /// quote or a backslash is left open.
    static func escapingHashes(
        in text: String,
        where isHash: (Substring.UnicodeScalarView) -> Bool = { $0.first == "#" }
    ) -> String? {
        var output = String.UnicodeScalarView()
        var quote: Unicode.Scalar?
        var isEscaped = false
        var isStart = true
        let scalars = text.unicodeScalars
        for index in scalars.indices {
            let scalar = scalars[index]
            let isBlank = quote == nil && !isEscaped && " \t\r\n".unicodeScalars.contains(scalar)
            if isStart, !isBlank, isHash(scalars[index...]) { output.append("\\") }
            output.append(scalar)
            isStart = isBlank
            if isEscaped {
                isEscaped = false
            } else if scalar == "\\", quote != "'" {
                isEscaped = true
            } else if scalar == quote {
                quote = nil
            } else if quote == nil, scalar == "\"" || scalar == "'" {
                quote = scalar
            }
        }
        return quote == nil && !isEscaped ? String(output) : nil
    }
}
