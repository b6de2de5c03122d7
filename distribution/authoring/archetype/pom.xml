<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.natrium</groupId>
    <artifactId>natrium</artifactId>
    <version>0.8.0</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>natrium-archetype</artifactId>
  <name>Natrium archetype</name>
  <description>A Maven project for a new plugin</description>
  <build>
    <plugins>
      <!-- Each kind is an example, which the build tests, with variables for its names. -->
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <property name="kinds" value="${project.build.outputDirectory}/archetype-resources/natrium-kinds"/>
                <macrodef name="kind">
                  <attribute name="name"/>
                  <attribute name="example"/>
                  <attribute name="package"/>
                  <!-- Matches the plugin's ID, and no variable or word of that name. -->
                  <attribute name="id"/>
                  <sequential>
                    <copy todir="${kinds}/@{name}" encoding="UTF-8">
                      <fileset dir="../examples/@{example}" includes="pom.xml README.md server.conf src/**/*.java"/>
                      <filtermapper>
                        <replaceregex pattern="com.example.@{package}." replace=""/>
                      </filtermapper>
                      <filterchain>
                        <replacestring from="com.example.@{package}" to="$!{package}"/>
                        <replacestring from="com.example" to="$!{groupId}"/>
                        <replaceregex pattern="(?&lt;=version[&gt;=]|-)1\.0\.0" replace="%VERSION%"/>
                        <replaceregex pattern="(?&lt;=artifactId[&gt;=]|target/|^cd |^# )@{example}|Natrium example[^&lt;]*" replace="%ARTIFACT%"/>
                        <replaceregex pattern="@{id}" replace="%ID%" flags="g"/>
                        <replacestring from="%VERSION%" to="$!{version}"/>
                        <replacestring from="%ARTIFACT%" to="$!{artifactId}"/>
                        <replacestring from="%ID%" to="$!{artifactId.replace('.', '-')}"/>
                      </filterchain>
                    </copy>
                  </sequential>
                </macrodef>
                <delete dir="${kinds}"/>
                <kind name="service" example="hello-plugin" package="hello" id="\bhello\b"/>
                <kind name="authenticator" example="door-auth" package="door" id="door-auth"/>
                <kind name="transport" example="extra-port" package="extraport" id="extra-port"/>
                <kind name="protocol" example="redis-pubsub" package="redis" id="redis-pubsub"/>
                <kind name="interceptor" example="stamp-interceptor" package="stamp" id="stamp(?=[&quot;&lt;]| \{)"/>
                <concat destfile="${kinds}/../pom.xml" encoding="UTF-8">
                  <string value="#if($kind == 'authenticator')"/>
                  <file file="${kinds}/authenticator/pom.xml"/>
                  <string value="#elseif($kind == 'transport')"/>
                  <file file="${kinds}/transport/pom.xml"/>
                  <string value="#elseif($kind == 'protocol')"/>
                  <file file="${kinds}/protocol/pom.xml"/>
                  <string value="#elseif($kind == 'interceptor')"/>
                  <file file="${kinds}/interceptor/pom.xml"/>
                  <string value="#{else}"/>
                  <file file="${kinds}/service/pom.xml"/>
                  <string value="#end"/>
                </concat>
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
