import { GivenProperty } from '../../core/config/given-properties';
import { nearest } from '../../core/model/text/nearest';

/**
 * Names that ZooKeeper 3.9.7 and 3.10.0 take from `zoo.cfg`: those of `QuorumPeerConfig.parseProperties`,
 * and the system properties that they read after `zookeeper.`. The entry point passes `jute.maxbuffer` on.
 */
const NAMES = `
  4lw.commands.whitelist DigestAuthenticationProvider.digestAlg DigestAuthenticationProvider.enabled
  X509AuthenticationProvider.superUser allowSaslFailedClients audit.enable audit.impl.class
  autopurge.purgeInterval autopurge.snapRetainCount bitHashCacheSize client.certReload client.portUnification
  clientPort clientPortAddress clientPortListenBacklog clientTcpKeepAlive closeSessionTxn.enabled cnxTimeout
  commitLogCount commitProcessor.maxCommitBatchSize commitProcessor.maxReadBatchSize
  commitProcessor.numWorkerThreads commitProcessor.shutdownTimeout connectToLearnerMasterLimit
  connection_throttle_decrease_ratio connection_throttle_drop_decrease connection_throttle_drop_increase
  connection_throttle_fill_count connection_throttle_fill_time connection_throttle_freeze_time
  connection_throttle_global_session_weight connection_throttle_local_session_weight
  connection_throttle_renew_session_weight connection_throttle_tokens connection_throttle_weight_enabled
  dataDir dataLogDir datadir.autocreate db.autocreate digest.enabled electionAlg electionPortBindRetry
  emulate353TTLNodes enableEagerACLCheck enforceQuota ensembleAuthName extendedTypesEnabled
  fastleader.maxNotificationInterval fastleader.minNotificationInterval fips-mode flushDelay
  follower.skipLearnerRequestToNextProcessor forceSnapshotSync forceSync
  forward_learner_requests_to_commit_processor_disabled fsync.warningthresholdms globalOutstandingLimit
  initLimit intBufferStartingSizeBytes jmx.log4j.disable jmx.log4j.mbean jute.maxbuffer
  jute.maxbuffer.extrasize jvm.pause.info-threshold.ms jvm.pause.monitor jvm.pause.sleep.time.ms
  jvm.pause.warn-threshold.ms kinit largeRequestMaxBytes largeRequestThreshold leader.ackLoggingFrequency
  leader.closeSocketAsync leader.maxConcurrentDiffSyncs leader.maxConcurrentSnapSyncs
  leader.maxTimeToWaitForEpoch leaderConnectDelayDuringRetryMs leaderServes learner.asyncSending
  learner.closeSocketAsync letAnySaslUserDoX localSessionsEnabled localSessionsUpgradingEnabled maxBatchSize
  maxClientCnxns maxCnxns maxGetChildrenResponseCacheSize maxInProcessingDeadWatchers maxResponseCacheSize
  maxSessionTimeout maxWriteQueuePollTime messageTracker.BufferSize messageTracker.Enabled minSessionTimeout
  multiAddress.enabled multiAddress.reachabilityCheckEnabled multiAddress.reachabilityCheckTimeoutMs
  multiRead.maxOps multiRead.maxResponseBytes
  netty.advancedFlowControl.enabled netty.server.earlyDropSecureConnectionHandshakes
  netty.server.outstandingHandshake.limit nio.directBufferBytes nio.numSelectorThreads nio.numWorkerThreads
  nio.sessionlessCnxnTimeout nio.shutdownTimeout observer.election.DelayMs observer.reconnectDelayMs
  observer.syncEnabled observerMaster.sizeLimit observerMasterPort peerType portUnification preAllocSize
  quorum.auth.enableSasl quorum.auth.kerberos.servicePrincipal quorum.auth.learner.saslLoginContext
  quorum.auth.learnerRequireSasl quorum.auth.server.saslLoginContext quorum.auth.serverRequireSasl
  quorum.cnxn.threads.size quorumCnxnTimeoutMs quorumListenOnAllIPs reconfigEnabled
  request_stale_connection_check request_stale_latency_check request_throttle_drop_stale
  request_throttle_max_requests request_throttle_stall_time request_throttler.shutdownTimeout
  requireKerberosConfig sasl.serverconfig secureClientPort security.auth_to_local
  serializeLastProcessedZxid.enabled serverCnxnFactory sessionRequireClientSASLAuth skipACL snapCount
  snapSizeLimitInKb snapshot.compression.method snapshot.trust.empty snapshotSizeFactor sslQuorum
  sslQuorumReloadCertFiles standaloneEnabled superUser superUser.inner syncEnabled syncLimit tcpKeepAlive
  throttled_op_wait_time tickTime txnLogSizeLimitInKb watchManagerName watcherCleanIntervalInSeconds
  watcherCleanThreadsNum watcherCleanThreshold`
  .trim()
  .split(/\s+/);
/** Families whose names other code defines. */
const FAMILIES = /^(?:admin|authProvider|kerberos|metricsProvider|pathStats|ssl)\./;

/** Warns about properties that ZooKeeper would silently ignore. */
export function unknownNameWarnings(given: readonly GivenProperty[]): readonly string[] {
  const unknown = given.filter(({ name }) => !NAMES.includes(name) && !FAMILIES.test(name));
  if (unknown.length === 0) return [];
  const listed = unknown.map(({ name }) => {
    const meant = nearest(name.replace(/^zookeeper\./, ''), NAMES);
    return meant === undefined ? name : `${name} (did you mean ${meant}?)`;
  });
  return [`ZooKeeper ignores these properties, so correct or remove them: ${listed.join(', ')}`];
}
