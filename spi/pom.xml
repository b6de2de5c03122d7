<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.natrium</groupId>
    <artifactId>natrium</artifactId>
    <version>0.8.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>natrium-spi</artifactId>
  <name>Natrium SPI</name>

  <dependencies>
    <!-- One class of it is in the jar; the published POM does not name it. -->
    <dependency>
      <groupId>org.snakeyaml</groupId>
      <artifactId>snakeyaml-engine</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- A second build would otherwise shade the shaded jar. -->
          <forceCreation>true</forceCreation>
        </configuration>
      </plugin>
      <!-- The reader of byte order marks, for TextFile. -->
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <dependencyReducedPomLocation>${project.build.directory}/published.xml</dependencyReducedPomLocation>
              <artifactSet>
                <includes>
                  <include>org.snakeyaml:snakeyaml-engine</include>
                </includes>
              </artifactSet>
              <filters>
                <filter>
                  <artifact>org.snakeyaml:snakeyaml-engine</artifact>
                  <includes>
                    <include>org/snakeyaml/engine/v2/api/YamlUnicodeReader.class</include>
                  </includes>
                </filter>
              </filters>
              <relocations>
                <relocation>
                  <pattern>org.snakeyaml</pattern>
                  <shadedPattern>natrium.shaded.org.snakeyaml</shadedPattern>
                </relocation>
              </relocations>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The full build ships this Javadoc. -->
      <plugin>
        <artifactId>maven-javadoc-plugin</artifactId>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>jar</goal>
            </goals>
          </execution>
        </executions>
        <configuration>
          <use>false</use>
          <notree>true</notree>
        </configuration>
      </plugin>
      <plugin>
        <groupId>com.github.siom79.japicmp</groupId>
        <artifactId>japicmp-maven-plugin</artifactId>
        <configuration>
          <parameter>
            <!-- What 0.8.0 deletes on purpose beside the deprecated members; the release notes have the steps. -->
            <excludes combine.children="append">
              <exclude>io.natrium.spi.link.GatewayDomains#foreignDomains()</exclude>
              <exclude>io.natrium.spi.link.GatewayDomains#isAmbiguous(java.lang.String,java.lang.String)</exclude>
              <exclude>io.natrium.spi.monitor.MonitorEndpoint#answer(io.natrium.spi.monitor.MonitorRequest,io.natrium.spi.json.JsonOut)</exclude>
            </excludes>
            <ignoreMissingClassesByRegularExpressions>
              <ignoreMissingClassesByRegularExpression>io\.natrium\.spi\.monitor\.JsonOut</ignoreMissingClassesByRegularExpression>
            </ignoreMissingClassesByRegularExpressions>
          </parameter>
        </configuration>
        <!-- A new abstract method fails only in a plugin that implements the type, so those types are compared again. -->
        <executions>
          <execution>
            <id>implementers-of-0.7.0</id>
            <goals>
              <goal>cmp</goal>
            </goals>
            <configuration>
              <oldVersion>
                <file>
                  <path>${project.basedir}/src/baseline/natrium-spi-0.7.0.jar</path>
                </file>
              </oldVersion>
              <parameter>
                <breakBuildOnSourceIncompatibleModifications>true</breakBuildOnSourceIncompatibleModifications>
                <excludes combine.children="append">
                  <exclude>@io.natrium.spi.DoNotImplement</exclude>
                </excludes>
              </parameter>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
