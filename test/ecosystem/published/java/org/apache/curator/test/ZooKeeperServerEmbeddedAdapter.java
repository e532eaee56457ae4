package org.apache.curator.test;

import corral.CorralServer;

/**
 * Takes the place of the class in curator-test that starts a ZooKeeper server in this virtual machine: it is found earlier on the class path.
 * The rest of curator-test is as published.
 */
public class ZooKeeperServerEmbeddedAdapter implements ZooKeeperMainFace {
    private volatile CorralServer server;

    @Override
    public void start(QuorumPeerConfigBuilder builder) {
        try {
            server = new CorralServer(builder.buildProperties());
        } catch (Exception e) {
            throw new FailedServerStartException(e);
        }
    }

    @Override
    public int getClientPort() {
        return server == null ? -1 : server.port;
    }

    @Override
    public void kill() {
        try {
            if (server != null) server.kill();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        try {
            if (server != null) server.stop();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
