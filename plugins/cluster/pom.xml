<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.natrium</groupId>
    <artifactId>natrium-plugins</artifactId>
    <version>0.8.0</version>
  </parent>
  <artifactId>natrium-plugin-cluster</artifactId>
  <name>Natrium plugin: routes to other servers</name>
  <dependencies>
    <dependency>
      <groupId>io.natrium</groupId>
      <artifactId>natrium-link</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <Plugin-Id>cluster</Plugin-Id>
              <Plugin-Class>io.natrium.cluster.ClusterPlugin</Plugin-Class>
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
      </dependencies>
    </profile>
  </profiles>
</project>
