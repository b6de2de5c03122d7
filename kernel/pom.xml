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
  <artifactId>natrium-kernel</artifactId>
  <name>Natrium kernel</name>
  <dependencies>
    <dependency>
      <groupId>io.natrium</groupId>
      <artifactId>natrium-spi</artifactId>
    </dependency>
    <dependency>
      <groupId>io.natrium</groupId>
      <artifactId>natrium-server-links</artifactId>
    </dependency>
    <dependency>
      <groupId>io.natrium</groupId>
      <artifactId>natrium-config</artifactId>
    </dependency>
    <dependency>
      <groupId>io.natrium</groupId>
      <artifactId>natrium-system-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.natrium</groupId>
      <artifactId>natrium-system</artifactId>
      <!-- found by ServiceLoader; the kernel is not compiled against it -->
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.pf4j</groupId>
      <artifactId>pf4j</artifactId>
      <!-- only a plugins directory needs it -->
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
        <filtering>true</filtering>
      </resource>
    </resources>
    <plugins>
      <!--
        Sets natrium.commit, unless the command line has. It is empty without git or its history.
        Another repository around the source tree does not count.
      -->
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <id>commit</id>
            <phase>initialize</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <exportAntProperties>true</exportAntProperties>
              <target xmlns:if="ant:if">
                <available file="${project.basedir}/../.git" property="git.present"/>
                <exec if:set="git.present" executable="git" outputproperty="natrium.commit" logError="true" failifexecutionfails="false">
                  <arg line="rev-parse --verify --short=8 HEAD"/>
                </exec>
                <property name="natrium.commit" value=""/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <!-- distribution/tests/integration builds its plugins with SourceJar too. -->
            <id>tests</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <includes>
                <include>**/SourceJar*.class</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The baselines hold the embedding API alone. -->
      <plugin>
        <groupId>com.github.siom79.japicmp</groupId>
        <artifactId>japicmp-maven-plugin</artifactId>
        <configuration>
          <parameter>
            <excludes combine.children="append">
              <!-- Applications get the host from NatsServer, and only the server calls these. -->
              <exclude>io.natrium.kernel.plugin.lifecycle.PluginHost#PluginHost(io.natrium.kernel.plugin.context.ConfigSections,java.util.List)</exclude>
              <exclude>io.natrium.kernel.plugin.lifecycle.PluginHost#PluginHost(io.natrium.kernel.plugin.context.ConfigSections,java.util.List,io.natrium.kernel.plugin.execution.CallDeadlines)</exclude>
              <exclude>io.natrium.kernel.plugin.lifecycle.PluginHost#absenceOf(java.lang.String,java.util.function.Predicate)</exclude>
              <exclude>io.natrium.kernel.plugin.lifecycle.PluginHost#expectedChain(java.util.function.Predicate,boolean)</exclude>
              <exclude>io.natrium.kernel.plugin.lifecycle.PluginHost#expectAuthenticators(java.util.function.Predicate)</exclude>
            </excludes>
          </parameter>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
