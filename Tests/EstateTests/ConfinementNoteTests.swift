import Estate
import Testing

@Suite struct ConfinementNoteTests {
    @Test(arguments: [("SYS_ADMIN", 1), ("cap_sys_admin", 1), ("ALL", 1), ("NET_ADMIN", 0)])
    func `a service that may want to mount is told that AppArmor denies it`(capability: String, count: Int) {
        let result = EstateCheck.check(
            estateText: "estate: tern\nhosts: { box: local }\nstacks: { office: { compose: office.yaml } }\n",
            file: "trivet.yaml",
            files: FileSource(["office.yaml": "services: { app: { image: nginx, cap_add: [\(capability)] } }\n"]),
            secretNames: nil
        )
        #expect(result.notes.filter { $0.text.contains("AppArmor") }.count == count)
    }
}
