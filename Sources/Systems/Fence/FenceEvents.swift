import SystemsCommon

extension JournalEntry.What {
    package static let volumeTaken = "volume taken over"
    package static let cutOff = "cut off"
    package static let cameBack = "came back"
    package static let hostBlocklisted = "host blocklisted"
    package static let mountRepaired = "files remounted"
    package static let isolated = "host isolated itself"
    package static let keptOut = "host kept out"
    package static let rejoined = "host is with the others again"
    package static let monitorRestarted = "monitor restarted"
    package static let mountHung = "files do not answer"
}
