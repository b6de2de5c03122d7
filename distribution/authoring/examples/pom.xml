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
  <artifactId>natrium-examples</artifactId>
  <name>Natrium examples</name>
  <packaging>pom</packaging>

  <!-- Each is a project of its own, without this one as its parent, so that it can be copied.
       The root POM lists bridge and unix-socket, because the integration tests depend on them. -->
  <modules>
    <module>hello-plugin</module>
    <module>time-service</module>
    <module>stamp-interceptor</module>
    <module>door-auth</module>
    <module>file-auth</module>
    <module>extra-port</module>
    <module>redis-pubsub</module>
    <module>own-build</module>
    <module>embedded</module>
    <module>spring-orders</module>
  </modules>

  <build>
    <plugins>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <configuration>
          <java>
            <includes>
              <include>*/src/**/*.java</include>
            </includes>
          </java>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
