<?xml version="1.0" encoding="UTF-8"?>
<!-- The jars of ElasticMQ, a server for the API of SQS, which .ci/run copies to CORRAL_ELASTICMQ_JARS. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>corral</groupId>
  <artifactId>elasticmq-for-tests</artifactId>
  <version>0</version>
  <dependencies>
    <dependency>
      <groupId>org.elasticmq</groupId>
      <artifactId>elasticmq-server_2.13</artifactId>
      <version>1.6.11</version>
    </dependency>
  </dependencies>
</project>
