<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.natrium</groupId>
    <artifactId>natrium</artifactId>
    <version>0.8.0</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>natrium-testkit</artifactId>
  <name>Natrium test kit</name>
  <description>Servers, raw clients and certificates for the tests of this build. Users have natrium-junit.</description>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.natrium</groupId>
      <artifactId>natrium-kernel</artifactId>
    </dependency>
    <dependency>
      <groupId>io.natrium</groupId>
      <artifactId>natrium-launcher</artifactId>
    </dependency>
    <dependency>
      <groupId>io.natrium</groupId>
      <artifactId>natrium-plugin-tcp</artifactId>
    </dependency>
    <dependency>
      <groupId>io.natrium</groupId>
      <artifactId>natrium-plugin-auth-basic</artifactId>
    </dependency>
    <dependency>
      <groupId>io.nats</groupId>
      <artifactId>jnats</artifactId>
    </dependency>
    <!-- Makes certificates and answers of OCSP responders. -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>compile</scope>
    </dependency>
  </dependencies>
</project>
