<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.natrium</groupId>
    <artifactId>natrium-plugins</artifactId>
    <version>0.8.0</version>
  </parent>
  <artifactId>natrium-plugin-quotas</artifactId>
  <name>Natrium plugin: quotas</name>
  <properties>
    <plugin.optional>true</plugin.optional>
    <plugin.includes>io/natrium/shared/jwt/Networks.class, io/natrium/shared/jetstream/**</plugin.includes>
  </properties>
  <dependencies>
    <dependency>
      <groupId>io.natrium</groupId>
      <artifactId>natrium-jetstream-client</artifactId>
    </dependency>
    <!-- For its networks in CIDR notation. -->
    <dependency>
      <groupId>io.natrium</groupId>
      <artifactId>natrium-jwt-codec</artifactId>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <Plugin-Id>quotas</Plugin-Id>
              <Plugin-Class>io.natrium.quotas.QuotasPlugin</Plugin-Class>
              <Natrium-Start>configured</Natrium-Start>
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
          <artifactId>natrium-plugin-monitoring</artifactId>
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
      </dependencies>
    </profile>
  </profiles>
</project>
