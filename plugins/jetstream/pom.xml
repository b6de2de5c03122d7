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
  <artifactId>natrium-plugin-jetstream</artifactId>
  <name>Natrium plugin: JetStream</name>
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
    <dependency>
      <groupId>io.natrium</groupId>
      <artifactId>natrium-s2</artifactId>
    </dependency>
    <dependency>
      <groupId>io.microraft</groupId>
      <artifactId>microraft</artifactId>
    </dependency>
    <!-- Has the JSON parser. -->
    <dependency>
      <groupId>io.natrium</groupId>
      <artifactId>natrium-kernel</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <version>${slf4j.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <!-- Found by this when it is on the class path. -->
            <id>default-jar</id>
            <configuration>
              <archive>
                <manifestEntries>
                  <Plugin-Id>jetstream</Plugin-Id>
                  <Plugin-Version>${project.version}</Plugin-Version>
                  <Plugin-Class>io.natrium.jetstream.JetStreamPlugin</Plugin-Class>
                  <Natrium-Command>store io.natrium.jetstream.store.StoreCommand, import-store io.natrium.jetstream.migration.ImportCommand</Natrium-Command>
                  <Natrium-Start>configured</Natrium-Start>
                </manifestEntries>
              </archive>
            </configuration>
          </execution>
          <execution>
            <!-- store-chronicle runs the store tests with its journal. -->
            <id>tests</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <!-- One jar for the plugins directory, with its own classes only. -->
      <plugin>
        <artifactId>maven-assembly-plugin</artifactId>
        <executions>
          <execution>
            <id>plugin</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <descriptors>
                <descriptor>src/assembly/plugin.xml</descriptor>
              </descriptors>
              <archiverConfig>
                <compress>false</compress>
              </archiverConfig>
              <archive>
                <addMavenDescriptor>false</addMavenDescriptor>
                <manifestEntries>
                  <Plugin-Id>jetstream</Plugin-Id>
                  <Plugin-Version>${project.version}</Plugin-Version>
                  <Plugin-Class>io.natrium.jetstream.JetStreamPlugin</Plugin-Class>
                  <Natrium-Command>store io.natrium.jetstream.store.StoreCommand, import-store io.natrium.jetstream.migration.ImportCommand</Natrium-Command>
                  <Plugin-Provider>Natrium</Plugin-Provider>
                  <Plugin-Requires>${plugin.requires}</Plugin-Requires>
                  <Natrium-Start>configured</Natrium-Start>
                  <Natrium-Java>17</Natrium-Java>
                  <Natrium-Prepared>true</Natrium-Prepared>
                </manifestEntries>
              </archive>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- mvn verify -Plong -pl plugins/jetstream -am: how often stores are killed and damaged. -->
      <id>long</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <systemPropertyVariables>
                <natrium.crash.rounds>1000</natrium.crash.rounds>
                <natrium.kill.rounds>100</natrium.kill.rounds>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
