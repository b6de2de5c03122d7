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
  <artifactId>natrium-auth-basic-server-tests</artifactId>
  <name>Natrium server tests: basic authentication</name>
  <description>Tests that start a server. They are a module of their own, because the test libraries depend on what they test.</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.natrium</groupId>
      <artifactId>natrium-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.natrium</groupId>
      <artifactId>natrium-plugin-websocket</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
