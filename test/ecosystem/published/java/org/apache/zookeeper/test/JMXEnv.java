package org.apache.zookeeper.test;

import java.util.Set;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;

/** Takes the place of ZooKeeper's check for management beans around every test: the server is not in this virtual machine. */
public class JMXEnv {
    public static void setUp() {}

    public static void tearDown() {}

    public static void dump() {}

    public static MBeanServerConnection conn() {
        return null;
    }

    public static Set<ObjectName> ensureAll(String... names) {
        return Set.of();
    }

    public static Set<ObjectName> ensureOnly(String... names) {
        return Set.of();
    }

    public static Set<ObjectName> ensureParent(String... names) {
        return Set.of();
    }

    public static void ensureNone(String... names) {}
}
