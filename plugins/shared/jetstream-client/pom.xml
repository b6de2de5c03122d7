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
  <artifactId>natrium-jetstream-client</artifactId>
  <name>Natrium: JetStream client</name>
  <description>The client's side of the JetStream API, which plugins bundle privately</description>
  <dependencies>
    <dependency>
      <groupId>io.natrium</groupId>
      <artifactId>natrium-spi</artifactId>
      <scope>provided</scope>
    </dependency>
    <!-- Has the JSON parser. -->
    <dependency>
      <groupId>io.natrium</groupId>
      <artifactId>natrium-kernel</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
