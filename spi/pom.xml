<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.natrium</groupId>
    <artifactId>natrium</artifactId>
    <version>0.4.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>natrium-spi</artifactId>
  <name>Natrium SPI</name>

  <build>
    <plugins>
      <!-- Adds what Java source cannot declare for programs of SPI 0.1. -->
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.1.0</version>
        <dependencies>
          <dependency>
            <groupId>org.ow2.asm</groupId>
            <artifactId>asm</artifactId>
            <version>${asm.version}</version>
          </dependency>
        </dependencies>
        <executions>
          <execution>
            <id>former-descriptors</id>
            <phase>compile</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <exec executable="${java.home}/bin/java" failonerror="true">
                  <arg value="-cp"/>
                  <arg pathref="maven.plugin.classpath"/>
                  <arg file="${project.basedir}/src/build/java/AddFormerDescriptors.java"/>
                  <arg file="${project.build.outputDirectory}"/>
                </exec>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.github.siom79.japicmp</groupId>
        <artifactId>japicmp-maven-plugin</artifactId>
        <!-- A new abstract method fails only in a plugin that implements the type, so those types are compared again. -->
        <executions>
          <execution>
            <id>implementers-of-0.1.0</id>
            <goals>
              <goal>cmp</goal>
            </goals>
            <configuration>
              <oldVersion>
                <file>
                  <path>${project.basedir}/src/baseline/natrium-spi-0.1.0.jar</path>
                </file>
              </oldVersion>
              <parameter>
                <breakBuildOnSourceIncompatibleModifications>true</breakBuildOnSourceIncompatibleModifications>
                <excludes>
                  <exclude>@io.natrium.spi.Preview</exclude>
                  <exclude>@io.natrium.spi.DoNotImplement</exclude>
                  <!-- Records whose element types changed; Spi01 converts them for compiled code. -->
                  <exclude>io.natrium.spi.account.UserSpec</exclude>
                  <exclude>io.natrium.spi.monitor.MonitorRequest</exclude>
                  <exclude>io.natrium.spi.transport.ListenSpec</exclude>
                </excludes>
              </parameter>
            </configuration>
          </execution>
          <execution>
            <id>implementers-of-0.2.0</id>
            <goals>
              <goal>cmp</goal>
            </goals>
            <configuration>
              <oldVersion>
                <file>
                  <path>${project.basedir}/src/baseline/natrium-spi-0.2.0.jar</path>
                </file>
              </oldVersion>
              <parameter>
                <breakBuildOnSourceIncompatibleModifications>true</breakBuildOnSourceIncompatibleModifications>
                <excludes>
                  <exclude>@io.natrium.spi.Preview</exclude>
                  <exclude>@io.natrium.spi.DoNotImplement</exclude>
                </excludes>
              </parameter>
            </configuration>
          </execution>
          <execution>
            <id>implementers-of-0.3.0</id>
            <goals>
              <goal>cmp</goal>
            </goals>
            <configuration>
              <oldVersion>
                <file>
                  <path>${project.basedir}/src/baseline/natrium-spi-0.3.0.jar</path>
                </file>
              </oldVersion>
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
