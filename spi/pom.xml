<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.natrium</groupId>
    <artifactId>natrium</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>natrium-spi</artifactId>
  <name>Natrium SPI</name>

  <build>
    <plugins>
      <!-- Holds the promises of distribution/docs/reference/spi-compatibility.md. -->
      <plugin>
        <groupId>com.github.siom79.japicmp</groupId>
        <artifactId>japicmp-maven-plugin</artifactId>
        <version>${japicmp.version}</version>
        <configuration>
          <oldVersion>
            <file>
              <path>${project.basedir}/src/baseline/natrium-spi.jar</path>
            </file>
          </oldVersion>
          <parameter>
            <onlyModified>true</onlyModified>
            <breakBuildOnBinaryIncompatibleModifications>true</breakBuildOnBinaryIncompatibleModifications>
            <skipHtmlReport>true</skipHtmlReport>
            <skipXmlReport>true</skipXmlReport>
            <skipMarkdownReport>true</skipMarkdownReport>
            <excludes>
              <exclude>@io.natrium.spi.Preview</exclude>
            </excludes>
          </parameter>
        </configuration>
        <executions>
          <execution>
            <id>what-plugins-call</id>
            <goals>
              <goal>cmp</goal>
            </goals>
          </execution>
          <execution>
            <!-- A new abstract method fails only in a plugin that implements the type. -->
            <id>what-plugins-implement</id>
            <goals>
              <goal>cmp</goal>
            </goals>
            <configuration>
              <parameter>
                <breakBuildOnSourceIncompatibleModifications>true</breakBuildOnSourceIncompatibleModifications>
                <excludes>
                  <exclude>@io.natrium.spi.Preview</exclude>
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
