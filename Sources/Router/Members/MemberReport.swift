import RouterProtocol

/// The status and configuration variables of one database member, from which the router derives its health.
struct MemberReport: Sendable, Equatable {
    var values: [String: String]

    /// The query for the status variables, which change with each write. It is cheaper than the full health check.
    static let statusQuery = """
        SELECT LOWER(VARIABLE_NAME),VARIABLE_VALUE FROM information_schema.GLOBAL_STATUS WHERE VARIABLE_NAME IN \
        ('WSREP_READY','WSREP_CLUSTER_STATUS','WSREP_LOCAL_STATE','WSREP_CLUSTER_STATE_UUID','WSREP_CLUSTER_CONF_ID',\
        'WSREP_CLUSTER_SIZE','WSREP_LOCAL_STATE_COMMENT','WSREP_FLOW_CONTROL_REQUESTED','WSREP_LAST_COMMITTED',\
        'WSREP_REPLICATED','WSREP_LOCAL_COMMITS','WSREP_OPEN_CONNECTIONS','COM_CREATE_TABLE','COM_ALTER_TABLE',\
        'COM_RENAME_TABLE','COM_DROP_TABLE','COM_DROP_DB')
        """

    private static let searchedVariables = """
        SELECT LOWER(VARIABLE_NAME),VARIABLE_VALUE FROM information_schema.GLOBAL_VARIABLES WHERE VARIABLE_NAME IN \
        ('WSREP_DESYNC','WSREP_REJECT_QUERIES','WSREP_ON','WSREP_SST_DONOR_REJECTS_QUERIES','WSREP_DBUG_OPTION')
        """
    private static let namedVariables = """
        SELECT 'wsrep_desync',IF(@@global.wsrep_desync,'ON','OFF') UNION ALL \
        SELECT 'wsrep_reject_queries',@@global.wsrep_reject_queries UNION ALL \
        SELECT 'wsrep_dbug_option',@@global.wsrep_dbug_option UNION ALL \
        SELECT 'wsrep_on',IF(@@global.wsrep_on,'ON','OFF') UNION ALL \
        SELECT 'wsrep_sst_donor_rejects_queries',IF(@@global.wsrep_sst_donor_rejects_queries,'ON','OFF')
        """

    /// The query for a full health check. Searching the table of all variables takes as long as the rest, so Galera's
    /// are read by name once the server has shown that it has them.
    static func question(after previous: MemberReport?) -> String {
        let variables = previous?.values["wsrep_on"] == nil ? searchedVariables : namedVariables
        return "\(statusQuery) UNION ALL SELECT 'read_only',@@global.read_only UNION ALL \(variables)"
    }

    init(values: [String: String]) { self.values = values }

    init(rows: [[String?]]) {
        values = [:]
        for row in rows where row.count == 2 {
            if let name = row[0], let value = row[1] { values[name] = value }
        }
    }

    /// Whether Galera is enabled. On a standalone MariaDB server, `wsrep_on` is missing or `OFF`.
    var isClustered: Bool { values["wsrep_on"] == "ON" }

    var condition: MemberCondition {
        guard !values.isEmpty else { return .unusable("reported no status") }
        let readOnly = values["read_only"].map { $0 != "0" && $0 != "OFF" } ?? false
        guard isClustered else { return readOnly ? .readable("is read-only") : .usable }
        guard values["wsrep_cluster_status"] == "Primary" else { return .unusable("is not in the primary component") }
        guard values["wsrep_ready"] == "ON" else { return .unusable("is not ready (\(state))") }
        guard values["wsrep_reject_queries"] ?? "NONE" == "NONE" else { return .unusable("rejects queries") }
        switch values["wsrep_local_state"] {
        case "4": break
        case "2" where values["wsrep_sst_donor_rejects_queries"] == "ON": return .unusable("is a donor")
        // No other member has the data while a single server grows, and a state transfer may take hours.
        case "2" where isExemptFromMajority: break
        case "2": return .readable(values["wsrep_desync"] == "ON" ? "is desynced" : "is a donor")
        default: return .unusable("is \(state)")
        }
        if values["wsrep_desync"] == "ON" { return .readable("is desynced") }
        return readOnly ? .readable("is read-only") : .usable
    }

    private var state: String { values["wsrep_local_state_comment"] ?? "in an unknown state" }

    /// Whether the member's replication queue is full, so that flow control pauses writes in the whole cluster.
    var requestsFlowControl: Bool { ["true", "ON", "1"].contains(values["wsrep_flow_control_requested"]) }

    struct ClusterView: Sendable, Equatable {
        var number: Int
        var size: Int
    }

    /// The Galera view that the member belongs to, or nil if it is standalone or outside the primary component.
    var view: ClusterView? { isClustered ? ClusterView(status: values) : nil }

    /// Whether the operator has decided that this member's cluster continues without a majority of the members.
    var isExemptFromMajority: Bool { values[MajorityExemption.variable] == MajorityExemption.value }

    /// The counters of the statements that may create or remove a table of any engine.
    var schemaChanges: [String] {
        ["com_create_table", "com_alter_table", "com_rename_table", "com_drop_table", "com_drop_db"]
            .compactMap { values[$0] }
    }

    /// Whether the reporting members make up the whole cluster. If so, any unresponsive member has been evicted and
    /// cannot commit its pending writes. This is never true with a Galera arbitrator, which sends no report.
    static func formWholeCluster(_ reports: some Sequence<MemberReport>) -> Bool {
        let views = reports.compactMap(\.view)
        guard let newest = views.max(by: { $0.number < $1.number }) else { return false }
        return newest.size <= views.filter { $0.number == newest.number }.count
    }
}

extension MemberReport {
    /// Whether all members have committed the same changes, and none is running a schema change.
    static func areIdle(_ reports: [MemberReport]) -> Bool {
        Set(reports.map { $0.values["wsrep_last_committed"] }).count == 1
            && reports.allSatisfy { $0.values["wsrep_open_connections"] == "0" }
    }
}

extension MemberReport.ClusterView {
    /// Reads the view from a member's status variables. Returns nil outside the primary component.
    init?(status: [String: String]) {
        guard status["wsrep_cluster_status"] == "Primary",
            let number = status["wsrep_cluster_conf_id"].flatMap({ Int($0) }),
            let size = status["wsrep_cluster_size"].flatMap({ Int($0) })
        else { return nil }
        self.init(number: number, size: size)
    }
}
