/** Which published tests run, and which are left out, each with its reason. A name is a class, or Class#method; * stands for any text. */

/** Curator's modules whose test jars are searched for test classes. curator-x-discovery publishes none. */
export const curatorModules = ['curator-client', 'curator-framework', 'curator-recipes'] as const;

/** ZooKeeper's test classes that use a server as clients do. */
export const zookeeperClasses: readonly string[] = [
  'org.apache.zookeeper.GetAllChildrenNumberTest',
  'org.apache.zookeeper.GetEphemeralsTest',
  'org.apache.zookeeper.RemoveWatchesCmdTest',
  'org.apache.zookeeper.RemoveWatchesTest',
  'org.apache.zookeeper.ZKUtilTest',
  'org.apache.zookeeper.ZooKeeperTest',
  ...[
    'ACLRootTest',
    'AsyncOpsTest',
    'AuthTest',
    'ChrootTest',
    'ClientHammerTest',
    'ClientRetryTest',
    'ClientTest',
    'CreateTest',
    'DisconnectedWatcherTest',
    'EnforceQuotaTest',
    'FourLetterWordsTest',
    'GetChildren2Test',
    'MaxCnxnsTest',
    'MultiAsyncTransactionTest',
    'MultiOperationTest',
    'NullDataTest',
    'PersistentRecursiveWatcherTest',
    'PersistentWatcherACLTest',
    'PersistentWatcherTest',
    'SessionInvalidationTest',
    'SessionTimeoutTest',
    'StatTest',
    'SyncCallTest',
    'WatcherFuncTest',
    'WatcherTest',
    'ZooKeeperQuotaTest',
  ].map((name) => `org.apache.zookeeper.test.${name}`),
];

/** What runs when nothing is named: at least one class for each recipe and each kind of request, those that take seconds. */
export const representative: readonly string[] = [
  ...['BasicTests', 'TestCreate', 'TestDelete', 'TestEnabledSessionExpiredState', 'TestFrameworkBackground'],
  ...['TestTransactionsNew', 'TestTtlNodes', 'TestWatchesBuilder', 'TestLeaderLatchCluster'],
  ...['TestDistributedAtomicLong', 'TestDistributedBarrier', 'TestDistributedDoubleBarrier', 'TestSharedCount'],
  ...['TestCuratorCache', 'TestNodeCache', 'TestPathChildrenCache', 'TestPersistentWatcher'],
  ...['TestInterProcessMutex', 'TestInterProcessReadWriteLock', 'TestInterProcessSemaphoreMutex'],
  ...['TestLeaderSelectorParticipants', 'TestGroupMember', 'TestPersistentNode', 'TestDistributedQueue'],
  ...['ACLRootTest', 'AsyncOpsTest', 'ChrootTest', 'ClientTest', 'CreateTest', 'GetChildren2Test', 'GetEphemeralsTest'],
  ...['MultiOperationTest', 'PersistentRecursiveWatcherTest', 'SessionInvalidationTest', 'WatcherFuncTest'],
];

/** These cannot pass on another server than the Java one, or need what Corral does not have yet. They are not run, or count as skipped. */
export const excluded: Readonly<Record<string, string>> = {
  TestLeaderSelectorEdges: 'replaces a class inside the Java server to cut connections',
  'ClientTest#testPathValidation': 'makes the Java server fail through a static field',
  'WatcherTest#testWatcherCount': 'counts watches inside the Java server',
  'ZKUtilTest#testUnreadableFileInput': 'fails when run as root',
  'ZooKeeperQuotaTest#testSetQuotaWhen*': 'reads metrics inside the Java server',
  'ZooKeeperQuotaTest#testDelete*Quota': 'reads metrics inside the Java server',
  'FourLetterWordsTest#testFourLetterWords': 'expects java.version in the answer to envi',
};

/** These fail on ZooKeeper 3.9.4, too: always, or now and then on a busy machine. A failure counts as skipped. */
export const failsOnZooKeeper: readonly string[] = [
  'TestRetryLoop#testRetryForeverWithSessionFailed',
  'TestTempFramework#testInactivity',
  'TestLeaderLatch#testNoServerAtStart',
  // Curator retries the read that sets the watch only once, and both attempts can come before the server has restarted.
  'TestPersistentEphemeralNode#testSetDataWhenDisconnected',
  'TestSharedCount#testDisconnectReconnectEventDoesNotFireValueWatcher',
];

/** The assertions that can lose a race inside the client, by the name of their class. */
const racesInClient: Readonly<Record<string, RegExp>> = {
  // The last assertion of these tests compares the ensemble's configuration with the copy that a background thread of Curator keeps, without
  // waiting for that thread. The assertions before it, which check the configuration that the server has returned, still count.
  TestReconfiguration: /expected: <([\d.]+:\d+,?)+(\/[\w-]+)?> but was:/,
  // `injectSessionExpiration` queues its event before it marks the client as closed. If Curator reacts in between, it closes the session
  // properly, so the ephemeral node of `testKilledSession` goes earlier than the test expects. ZooKeeper 3.9.4 then fails in the same way.
  TestTreeCache: /path='\/test\/me'.* expected: <NODE_REMOVED> but was: <INITIALIZED>/,
};

/** Whether a test has lost a race inside the client, which then counts as skipped. */
export function hasLostRaceInClient(className: string, remark: string): boolean {
  return racesInClient[className.slice(className.lastIndexOf('.') + 1)]?.test(remark) ?? false;
}

/** Started first, longest first, so that the whole run ends sooner. */
export const slowest: readonly string[] = [
  'TestInterProcessSemaphoreCluster',
  'TestTreeCacheRandomTree',
  'ZooKeeperTest',
  'TestInterProcessSemaphore',
  'TestLeaderLatch',
  'DisconnectedWatcherTest',
  'TestBoundedDistributedQueue',
  'TestLeaderSelectorCluster',
  'RemoveWatchesTest',
  'SessionTimeoutTest',
  'TestCuratorCacheConsistency',
  'TestFramework',
  'TestPersistentEphemeralNode',
  'TestFrameworkEdges',
  'TestWithCluster',
  'TestLongNetworkPartition',
  'TestTreeCache',
  'TestLeaderSelector',
  'TestInterProcessMultiMutex',
  'TestLeaderLatchCluster',
];

/** Whether one of the names stands for this test; a repeated or parameterized test is called `method#2`. */
export function isNamed(names: readonly string[], className: string, test: string): boolean {
  const shortName = className.slice(className.lastIndexOf('.') + 1);
  const method = `${shortName}#${test.replace(/#.*/, '')}`;
  return names.some((name) => name === shortName || new RegExp(`^${name.replaceAll('*', '.*')}$`).test(method));
}
