<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.natrium</groupId>
    <artifactId>natrium</artifactId>
    <version>0.8.0</version>
  </parent>
  <artifactId>natrium-plugins</artifactId>
  <packaging>pom</packaging>
  <name>Natrium plugins</name>

  <!-- A plugin sets these to shape its jar for the plugins directory. -->
  <properties>
    <!-- Which files of its libraries go into the jar. -->
    <plugin.includes>**</plugin.includes>
    <plugin.excludes>META-INF/maven/**</plugin.excludes>
    <!-- Only tcp contains Netty. Maven gives parts of it the scope runtime even where only tests use it. -->
    <plugin.excludedGroups>io.netty</plugin.excludedGroups>
    <!-- An optional plugin is compressed and contains its POM. The others are stored, which loads faster. -->
    <plugin.optional>false</plugin.optional>

    <!-- Bouncy Castle has 8 MB, of which a plugin needs a few packages. -->
    <bouncycastle.ed25519>
      org/bouncycastle/LICENSE.class, org/bouncycastle/asn1/*.class, org/bouncycastle/asn1/x9/*.class,
      org/bouncycastle/crypto/*.class, org/bouncycastle/crypto/constraints/*.class,
      org/bouncycastle/crypto/digests/*.class, org/bouncycastle/crypto/params/*.class,
      org/bouncycastle/math/*.class, org/bouncycastle/math/field/*.class, org/bouncycastle/math/raw/*.class,
      org/bouncycastle/math/ec/*.class, org/bouncycastle/math/ec/endo/*.class,
      org/bouncycastle/math/ec/rfc7748/*.class, org/bouncycastle/math/ec/rfc8032/*.class,
      org/bouncycastle/util/*.class, org/bouncycastle/util/encoders/*.class, org/bouncycastle/util/io/*.class
    </bouncycastle.ed25519>
    <bouncycastle.xsalsa20>
      org/bouncycastle/crypto/engines/*Salsa20Engine.class, org/bouncycastle/crypto/engines/Utils*.class,
      org/bouncycastle/crypto/macs/Poly1305.class
    </bouncycastle.xsalsa20>
  </properties>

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

  <!-- A plugin's classes and libraries are collected in target/plugin/content, which becomes its second jar. -->
  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <executions>
            <execution>
              <id>plugin</id>
              <phase>prepare-package</phase>
              <goals>
                <goal>copy-resources</goal>
              </goals>
              <configuration>
                <resources>
                  <resource>
                    <directory>${project.build.outputDirectory}</directory>
                  </resource>
                  <resource>
                    <directory>${maven.multiModuleProjectDirectory}</directory>
                    <includes>
                      <include>LICENSE</include>
                    </includes>
                    <targetPath>META-INF</targetPath>
                  </resource>
                </resources>
                <outputDirectory>${project.build.directory}/plugin/content</outputDirectory>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <configuration>
            <archive>
              <manifestEntries>
                <Plugin-Version>${project.version}</Plugin-Version>
                <Plugin-Provider>Natrium</Plugin-Provider>
                <Plugin-Requires>${plugin.requires}</Plugin-Requires>
                <Natrium-Java>25</Natrium-Java>
              </manifestEntries>
            </archive>
          </configuration>
          <executions>
            <execution>
              <id>plugin</id>
              <goals>
                <goal>jar</goal>
              </goals>
              <configuration>
                <classifier>plugin</classifier>
                <classesDirectory>${project.build.directory}/plugin/content</classesDirectory>
                <forceCreation>true</forceCreation>
                <archive>
                  <compress>${plugin.optional}</compress>
                  <addMavenDescriptor>${plugin.optional}</addMavenDescriptor>
                </archive>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-failsafe-plugin</artifactId>
          <executions>
            <execution>
              <goals>
                <goal>integration-test</goal>
                <goal>verify</goal>
              </goals>
            </execution>
          </executions>
          <configuration>
            <systemPropertyVariables>
              <plugin.jar>${project.build.directory}/${project.build.finalName}-plugin.jar</plugin.jar>
            </systemPropertyVariables>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>plugin</id>
            <phase>initialize</phase>
            <goals>
              <goal>clean</goal>
            </goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${project.build.directory}/plugin</directory>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>plugin</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>unpack-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeGroupIds>${plugin.excludedGroups}</excludeGroupIds>
              <includes>${plugin.includes}</includes>
              <excludes>
                META-INF/MANIFEST.MF, META-INF/INDEX.LIST, META-INF/*.SF, META-INF/*.DSA, META-INF/*.RSA,
                META-INF/LICENSE, META-INF/NOTICE, **/module-info.class, ${plugin.excludes}
              </excludes>
              <outputDirectory>${project.build.directory}/plugin/content</outputDirectory>
              <markersDirectory>${project.build.directory}/plugin/markers</markersDirectory>
            </configuration>
          </execution>
          <execution>
            <!-- In place of the libraries' own LICENSE and NOTICE, which would overwrite each other. -->
            <id>notices</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>render-dependencies</goal>
            </goals>
            <configuration>
              <template>${notices.templates}/libraries.vm</template>
              <excludeGroupIds>${plugin.excludedGroups}</excludeGroupIds>
              <outputFile>${project.build.directory}/plugin/content/META-INF/notices/${project.artifactId}.txt</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
