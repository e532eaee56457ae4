<?xml version="1.0" encoding="UTF-8"?>
<!-- Names the jars of Exhibitor. Maven fetches them, and builds nothing. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>corral.test</groupId>
  <artifactId>exhibitor</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>com.netflix.exhibitor</groupId>
      <artifactId>exhibitor-core</artifactId>
      <version>1.5.6</version>
    </dependency>
  </dependencies>
</project>
