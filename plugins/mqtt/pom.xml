<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.natrium</groupId>
    <artifactId>natrium-plugins</artifactId>
    <version>0.8.0</version>
  </parent>
  <artifactId>natrium-plugin-mqtt</artifactId>
  <name>Natrium plugin: MQTT</name>
  <dependencies>
    <dependency>
      <groupId>io.natrium</groupId>
      <artifactId>natrium-jetstream-client</artifactId>
    </dependency>
    <dependency>
      <groupId>com.github.ben-manes.caffeine</groupId>
      <artifactId>caffeine</artifactId>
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
              <Plugin-Id>mqtt</Plugin-Id>
              <Plugin-Class>io.natrium.mqtt.MqttPlugin</Plugin-Class>
              <Plugin-Dependencies>tcp</Plugin-Dependencies>
              <Natrium-Start>configured</Natrium-Start>
              <Natrium-Prepared>true</Natrium-Prepared>
            </manifestEntries>
          </archive>
        </configuration>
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
          <artifactId>natrium-junit</artifactId>
          <scope>test</scope>
          <exclusions>
            <!-- The same classes as in the plugins that the test kit brings. -->
            <exclusion>
              <groupId>io.natrium</groupId>
              <artifactId>natrium-embedded</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
        <dependency>
          <groupId>io.natrium</groupId>
          <artifactId>natrium-plugin-jetstream</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.natrium</groupId>
          <artifactId>natrium-plugin-websocket</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.natrium</groupId>
          <artifactId>natrium-plugin-auth-callout</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.pf4j</groupId>
          <artifactId>pf4j</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
