import Escaping
import Testing

struct TLSFailureTests {
    @Test func `an error of the TLS library keeps its reason, and loses its codes and source paths`() {
        let error = "error:10000438:SSL routines:OPENSSL_internal:TLSV1_ALERT_INTERNAL_ERROR at /ssl/tls_record.cc:49"
        #expect(TLSFailure.text(of: error) == "TLS failed: tlsv1 alert internal error")
        #expect(TLSFailure.text(of: "uncleanShutdown") == "TLS failed")
    }
}
