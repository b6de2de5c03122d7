<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.natrium</groupId>
    <artifactId>natrium</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>natrium-plugin-opentelemetry</artifactId>
  <name>Natrium plugin: OpenTelemetry</name>
  <dependencies>
    <dependency>
      <groupId>io.natrium</groupId>
      <artifactId>natrium-spi</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <Plugin-Id>opentelemetry</Plugin-Id>
              <Plugin-Version>${project.version}</Plugin-Version>
              <Plugin-Class>io.natrium.opentelemetry.OpenTelemetryPlugin</Plugin-Class>
              <Plugin-Provider>Natrium</Plugin-Provider>
              <Plugin-Requires>&gt;=0.1.0 &amp; &lt;0.2.0</Plugin-Requires>
              <Natrium-Java>17</Natrium-Java>
              <Natrium-Start>configured</Natrium-Start>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <!-- The jar for the plugins directory, under the same classifier as those of other plugins. -->
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <shadedArtifactAttached>true</shadedArtifactAttached>
              <shadedClassifierName>plugin</shadedClassifierName>
              <createDependencyReducedPom>false</createDependencyReducedPom>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
