import Testing

@testable import Hosts

struct FactFinderTests {
    @Test func `the interfaces of default routes are read from the kernel's tables`() {
        let ipv4 = """
            Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT
            br-wan\t00000000\t0101A8C0\t0003\t0\t0\t0\t00000000\t0\t0\t0
            eth1\t0000000A\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0
            """
        let zeros = String(repeating: "0", count: 32)
        let ipv6 = """
            \(zeros) 00 \(zeros) 00 fe800000000000000000000000000001 00000400 00000001 00000000 00000003     eth2
            \(zeros) 00 \(zeros) 00 \(zeros) ffffffff 00000001 00000000 00200200       lo
            """
        #expect(FactFinder.outward(ipv4, ipv6) == ["br-wan", "eth2"])
        #expect(FactFinder.outward("", "").isEmpty)
    }

    @Test func `a kernel allows tracing only with the type information of modules and with direct calls`() {
        let types = "CONFIG_DEBUG_INFO_BTF=y\nCONFIG_DEBUG_INFO_BTF_MODULES=y\n"
        let calls = "CONFIG_DYNAMIC_FTRACE_WITH_DIRECT_CALLS=y\n"
        #expect(FactFinder.allowsTracing(kernelConfig: types + calls))
        #expect(!FactFinder.allowsTracing(kernelConfig: types + "CONFIG_HAVE_DYNAMIC_FTRACE_WITH_DIRECT_CALLS=y\n"))
        #expect(!FactFinder.allowsTracing(kernelConfig: "# CONFIG_DEBUG_INFO_BTF_MODULES is not set\n" + calls))
        #expect(!FactFinder.allowsTracing(kernelConfig: ""))
    }
}
