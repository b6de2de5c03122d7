<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.natrium</groupId>
    <artifactId>natrium</artifactId>
    <version>0.4.0</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>natrium-archetype</artifactId>
  <name>Natrium archetype</name>
  <description>A Maven project for a new plugin</description>
  <build>
    <plugins>
      <!-- The archetype is the example hello-plugin, which the build tests, with variables for its names. -->
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.1.0</version>
        <executions>
          <execution>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <copy todir="${project.build.outputDirectory}/archetype-resources" encoding="UTF-8" overwrite="true">
                  <fileset dir="../examples/hello-plugin" includes="pom.xml src/**/*.java"/>
                  <filtermapper>
                    <replaceregex pattern="com.example.hello." replace=""/>
                  </filtermapper>
                  <filterchain>
                    <replacestring from="com.example.hello" to="$!{package}"/>
                    <replacestring from="com.example" to="$!{groupId}"/>
                    <replacestring from="&gt;1.0.0&lt;" to="&gt;$!{version}&lt;"/>
                    <replaceregex pattern="&gt;(hello|hello-plugin|Natrium example.*)&lt;" replace="&gt;@ID@&lt;"/>
                    <replacestring from="@ID@" to="$!{artifactId}"/>
                    <replacestring from='"hello"' to='"$!{artifactId}"'/>
                  </filterchain>
                </copy>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <!-- Maven Central demands Javadoc beside every jar. This one has no classes, so the guide stands in. -->
            <artifactId>maven-jar-plugin</artifactId>
            <executions>
              <execution>
                <id>guide</id>
                <goals>
                  <goal>jar</goal>
                </goals>
                <configuration>
                  <classifier>javadoc</classifier>
                  <classesDirectory>../../docs/guides</classesDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
