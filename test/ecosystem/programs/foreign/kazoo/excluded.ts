/** Tests of kazoo that cannot run on a standalone server without SASL, by the name that the plugin gives them: `file::class::test`. */

/** Run by `kazoo-ensemble.spec.ts`. */
export const KAZOO_ON_ENSEMBLE = {
  reconfig: [
    'test_client.py::TestReconfig::test_add_remove_observer',
    'test_client.py::TestReconfig::test_bad_input',
    'test_client.py::TestReconfig::test_no_super_auth',
  ],
  stoppedMembers: [
    'test_client.py::TestClient::test_update_host_list',
    'test_eventlet_handler.py::TestEventletClient::test_update_host_list',
    'test_gevent_handler.py::TestGeventClient::test_update_host_list',
  ],
  sasl: [
    'test_sasl.py::TestLegacySASLDigestAuthentication::test_connect_sasl_auth',
    'test_sasl.py::TestLegacySASLDigestAuthentication::test_invalid_sasl_auth',
    'test_sasl.py::TestSASLDigestAuthentication::test_connect_sasl_auth',
    'test_sasl.py::TestSASLDigestAuthentication::test_invalid_sasl_auth',
  ],
} as const;

const NEEDS_KERBEROS = "requires kazoo's own Kerberos realm; kerberos.spec.ts logs kazoo in with another";

/** Run nowhere, each with its reason. */
export const KAZOO_EXCLUDED: Readonly<Record<string, string>> = {
  'test_build.py::TestBuildEnvironment::test_zookeeper_version': "compares versions of kazoo's own CI",
  'test_connection.py::TestReadOnlyMode::test_read_only':
    'a read-only member refuses sessions of the ensemble, so it fails on Apache 3.8.0 too, unless that has localSessionsEnabled',
  'test_sasl.py::TestSASLGSSAPIAuthentication::test_connect_gssapi_auth': NEEDS_KERBEROS,
  'test_sasl.py::TestSASLGSSAPIAuthentication::test_invalid_gssapi_auth': NEEDS_KERBEROS,
};
