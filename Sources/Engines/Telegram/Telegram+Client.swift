package import AsyncHTTPClient
import FoundationEssentials

/// A bot at Telegram, as its operator sees it. Messages are sent by Alertmanager.
package enum Telegram {
    package static let address = "https://api.telegram.org"

    package enum Failure: Error, Sendable, Equatable, CustomStringConvertible {
        case unreachable(String)
        /// In Telegram's own words.
        case refused(String)
        /// The group became a supergroup, which has another number. The old one takes nothing any more.
        case moved(to: Int, String)

        package var description: String {
            switch self {
            case .unreachable(let words), .refused(let words), .moved(_, let words): words
            }
        }
    }

    /// Somebody who wrote to the bot, or a group that it was added to.
    package struct Chat: Codable, Sendable, Equatable {
        package var id: Int
        /// `private`, `group`, `supergroup` or `channel`.
        package var type: String
        package var title: String?
        package var firstName: String?
    }

    package struct Client: Sendable {
        private struct Answer<Value: Decodable>: Decodable {
            struct Parameters: Decodable { var migrateToChatId: Int? }
            var description: String?
            var parameters: Parameters?
            var result: Value?
        }
        private struct Update: Decodable {
            struct Event: Decodable {
                var chat: Chat
                /// Told in a group when it became a supergroup.
                var migrateToChatId: Int?
            }
            var message: Event?
            var channelPost: Event?
            var myChatMember: Event?
        }
        private let http: HTTPClient
        private let base: String

        /// Somebody waits for it: what refuses a connection is told at once, and not tried again until the deadline.
        private static let impatient: HTTPClient = {
            var configuration = HTTPClient.Configuration()
            configuration.connectionPool.retryConnectionEstablishment = false
            return HTTPClient(eventLoopGroupProvider: .singleton, configuration: configuration)
        }()

        package init(http: HTTPClient? = nil, token: String, address: String = Telegram.address) {
            self.http = http ?? Self.impatient
            base = "\(address)/bot\(token)"
        }

        /// Of the last day, each once, the one that was heard of last at the end. Groups that became supergroups are left out.
        ///
        /// - Parameter patience: seconds to wait for the first.
        package func chats(patience: Int) async throws -> [Chat] {
            // Without an offset it is the oldest hundred.
            let query = [("timeout", "\(patience)"), ("offset", "-100")]
            let updates: [Update] = try await ask("getUpdates", query, patience: patience)
            let events = updates.compactMap { $0.message ?? $0.channelPost ?? $0.myChatMember }
            let moved = Set(events.filter { $0.migrateToChatId != nil }.map(\.chat.id))
            return events.map(\.chat).reduce(into: []) { all, chat in
                all.removeAll { $0.id == chat.id }
                if !moved.contains(chat.id) { all.append(chat) }
            }
        }

        /// Whether the bot may write to a chat, which then shows for some seconds that the bot types. To read about the chat would
        /// not tell: a group that became a supergroup can be read for ever.
        package func greet(_ chat: Int) async throws {
            let _: Bool = try await ask("sendChatAction", [("chat_id", "\(chat)"), ("action", "typing")], patience: 0)
        }

        private func ask<Value: Decodable>(
            _ method: String,
            _ query: [(String, String)],
            patience: Int
        ) async throws -> Value {
            let answer: Wire.Answer
            do {
                let wire = Wire(http: http, base: base, deadline: .seconds(patience + 10))
                answer = try await wire.send(.get, "/\(method)", query: query)
            } catch Wire.Failure.unreachable(let words) {
                throw Failure.unreachable(words)
            } catch Wire.Failure.timedOut {
                throw Failure.unreachable("no answer in time")
            }
            let decoder = JSONDecoder()
            decoder.keyDecodingStrategy = .convertFromSnakeCase
            let read = try? decoder.decode(Answer<Value>.self, from: Data(answer.body))
            if let result = read?.result { return result }
            let words = read?.description ?? "\(answer.status)"
            throw read?.parameters?.migrateToChatId.map { Failure.moved(to: $0, words) } ?? .refused(words)
        }
    }
}
