<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.natrium</groupId>
    <artifactId>natrium-plugins</artifactId>
    <version>0.8.0</version>
  </parent>
  <artifactId>natrium-plugin-auth-callout</artifactId>
  <name>Natrium plugin: auth callout</name>
  <properties>
    <plugin.includes>io/natrium/**, ${bouncycastle.ed25519}, ${bouncycastle.xsalsa20}</plugin.includes>
  </properties>
  <dependencies>
    <dependency>
      <groupId>io.natrium</groupId>
      <artifactId>natrium-jwt-codec</artifactId>
    </dependency>
    <!-- Ed25519 and XSalsa20-Poly1305, which the JDK lacks or has slowly. -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcprov-jdk18on</artifactId>
    </dependency>
    <!-- Has the JSON parser. -->
    <dependency>
      <groupId>io.natrium</groupId>
      <artifactId>natrium-kernel</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <Plugin-Id>auth-callout</Plugin-Id>
              <Plugin-Class>io.natrium.auth.callout.AuthCalloutPlugin</Plugin-Class>
              <Natrium-Start>configured</Natrium-Start>
              <Natrium-Prepared>true</Natrium-Prepared>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Who builds a server without its tests does not have to build what they stand on. -->
    <profile>
      <id>tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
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
    </profile>
  </profiles>
</project>
