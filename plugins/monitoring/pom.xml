<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.natrium</groupId>
    <artifactId>natrium-plugins</artifactId>
    <version>0.8.0</version>
  </parent>
  <artifactId>natrium-plugin-monitoring</artifactId>
  <name>Natrium plugin: monitoring over HTTP</name>
  <properties>
    <plugin.excludes>
      META-INF/maven/**, META-INF/versions/**, **/uplot/*/dist/uPlot.??s.js, **/uplot/*/dist/uPlot.iife.js,
      **/preact/*/compat/**, **/preact/*/debug/**, **/preact/*/devtools/**, **/preact/*/jsx-runtime/**,
      **/preact/*/test-utils/**, **/webjars/**/src/**, **/*.ts, **/*.map
    </plugin.excludes>
  </properties>
  <dependencies>
    <!-- Owns the loops and all of Netty; at run time its class loader shows them. -->
    <dependency>
      <groupId>io.natrium</groupId>
      <artifactId>natrium-plugin-tcp</artifactId>
      <scope>provided</scope>
    </dependency>
    <!-- Named one by one: Maven would take them for runtime ones of the plugin tcp. -->
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-common</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-buffer</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-handler</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-http</artifactId>
      <scope>provided</scope>
    </dependency>
    <!-- Metrics in the formats of Prometheus, and those of the JVM. -->
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>prometheus-metrics-exposition-textformats</artifactId>
      <version>${prometheus.version}</version>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>prometheus-metrics-instrumentation-jvm</artifactId>
      <version>${prometheus.version}</version>
    </dependency>
    <!-- Passwords of the login that were written as hashes. -->
    <dependency>
      <groupId>at.favre.lib</groupId>
      <artifactId>bcrypt</artifactId>
      <version>0.10.2</version>
    </dependency>
    <!-- Libraries of the dashboard; their versions are part of the paths in Dashboard. -->
    <!-- CVE-2026-22028 came with Preact 10.26.5. Its fixes (10.26.10, 10.27.3, 10.28.2) have no WebJar. -->
    <dependency>
      <groupId>org.webjars.npm</groupId>
      <artifactId>preact</artifactId>
      <version>10.26.4</version>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId>
      <artifactId>uplot</artifactId>
      <version>1.6.30</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <Plugin-Id>monitoring</Plugin-Id>
              <Plugin-Class>io.natrium.monitoring.MonitoringPlugin</Plugin-Class>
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
        <dependency>
          <groupId>io.natrium</groupId>
          <artifactId>natrium-plugin-jetstream</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.natrium</groupId>
          <artifactId>natrium-plugin-websocket</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
