extension StorageStatus.Copies {
    private enum Key: CodingKey {
        case objects, missing, missingShare, misplaced, lost, blocked, thin, parts, recovering
        /// An older JSON key for `recovering`, kept for compatibility.
        case mending
    }

    package func encode(to encoder: any Encoder) throws {
        var container = encoder.container(keyedBy: Key.self)
        try container.encode(objects, forKey: .objects)
        try container.encode(missing, forKey: .missing)
        try container.encode(missingShare, forKey: .missingShare)
        try container.encode(misplaced, forKey: .misplaced)
        try container.encode(lost, forKey: .lost)
        try container.encode(blocked, forKey: .blocked)
        try container.encode(thin, forKey: .thin)
        try container.encode(parts, forKey: .parts)
        try container.encode(recovering, forKey: .recovering)
        try container.encode(recovering, forKey: .mending)
    }
}
