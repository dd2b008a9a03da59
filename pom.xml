<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.redismaintenance</groupId>
  <artifactId>redis-maintenance-operator</artifactId>
  <version>0.2.0</version>
  <name>redis-maintenance-operator</name>
  <description>Maintenance mode for Redis and Valkey clusters on Kubernetes</description>
  <licenses>
    <license><name>Apache-2.0</name><url>https://www.apache.org/licenses/LICENSE-2.0</url></license>
  </licenses>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <maven.compiler.parameters>true</maven.compiler.parameters>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- Quarkus 3.33 is the line with long support. Its BOM decides which fabric8 client is shipped; ShippedVersionsTest compares them. -->
    <quarkus.platform.version>3.33.2</quarkus.platform.version>
    <quarkus-operator-sdk.version>7.7.3</quarkus-operator-sdk.version>
    <fabric8.version>7.5.2</fabric8.version>
    <jedis.version>8.0.2</jedis.version>
    <archunit.version>1.5.1</archunit.version>
    <helm-java.version>0.0.21</helm-java.version>
    <surefire.version>3.7.0</surefire.version>
    <test.jvm>-Xmx1g -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED</test.jvm>
    <test.jit/>
    <!-- Vert.x encrypts each private key for a key store in memory. The default of 10,000 rounds took half a second per server (measured). -->
    <test.keyIterations>1</test.keyIterations>
    <tests.tier>all</tests.tier>
    <it.groups/>
    <format.files>none</format.files>
    <unit.forks>2</unit.forks>
    <it.forks>4</it.forks>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.quarkus</groupId>
        <artifactId>quarkus-bom</artifactId>
        <version>${quarkus.platform.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.quarkiverse.operatorsdk</groupId>
        <artifactId>quarkus-operator-sdk-bom</artifactId>
        <version>${quarkus-operator-sdk.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.quarkiverse.operatorsdk</groupId>
      <artifactId>quarkus-operator-sdk</artifactId>
      <exclusions>
        <!-- the chart is written by hand, and this conditional dependency is not published everywhere -->
        <exclusion>
          <groupId>io.quarkiverse.operatorsdk</groupId>
          <artifactId>quarkus-operator-sdk-helm</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>generator-annotations</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-smallrye-health</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-micrometer-registry-prometheus</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-logging-json</artifactId>
    </dependency>
    <dependency>
      <!-- routes the REST API; Quarkus already ships it for health and metrics -->
      <groupId>io.vertx</groupId>
      <artifactId>vertx-web</artifactId>
    </dependency>
    <dependency>
      <!-- encodes the certificate of the webhook and reads PKCS#1 and SEC 1 keys, which the JDK has no API for -->
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
    </dependency>
    <dependency>
      <groupId>redis.clients</groupId>
      <artifactId>jedis</artifactId>
      <version>${jedis.version}</version>
    </dependency>

    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-server-mock</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>crd-generator-api-v2</artifactId>
      <version>${fabric8.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <version>${archunit.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- make image: writes an image without a daemon and without a registry -->
      <groupId>com.google.cloud.tools</groupId>
      <artifactId>jib-core</artifactId>
      <version>0.28.1</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- make e2e: draws docs/benchmarks/writes.svg -->
      <groupId>org.knowm.xchart</groupId>
      <artifactId>xchart</artifactId>
      <version>4.0.3</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- XChart writes SVG with it -->
      <groupId>de.erichseifert.vectorgraphics2d</groupId>
      <artifactId>VectorGraphics2D</artifactId>
      <version>0.13</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- runs the Lua that Argo CD is given -->
      <groupId>org.luaj</groupId>
      <artifactId>luaj-jse</artifactId>
      <version>3.0.1</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Helm itself, as a native library -->
      <groupId>com.marcnuri.helm-java</groupId>
      <artifactId>helm-java</artifactId>
      <version>${helm-java.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>${maven.compiler.release}</version>
                  <message>The build needs JDK ${maven.compiler.release} or later. Install it, and set JAVA_HOME to it.</message>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>3.10</version>
                  <message>The build needs Maven 3.10 or later. Install it, and put its mvn first on the PATH.</message>
                </requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>io.quarkus</groupId>
        <artifactId>quarkus-maven-plugin</artifactId>
        <version>${quarkus.platform.version}</version>
        <extensions>true</extensions>
        <executions>
          <execution>
            <goals>
              <goal>build</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration>
          <compilerArgs>
            <arg>-Xlint:all,-processing,-serial,-path</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <version>3.9.1</version>
        <executions>
          <execution>
            <!-- benchmarks, demo, image: programs that run servers and clusters with what the tests have for that -->
            <id>tools</id>
            <phase>generate-test-sources</phase>
            <goals>
              <goal>add-test-source</goal>
            </goals>
            <configuration>
              <sources>
                <source>src/tools/java</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- make image and make dist call it for target/sbom.json -->
        <groupId>org.cyclonedx</groupId>
        <artifactId>cyclonedx-maven-plugin</artifactId>
        <version>2.9.3</version>
        <configuration>
          <projectType>application</projectType>
          <outputFormat>json</outputFormat>
          <outputName>sbom</outputName>
          <includeTestScope>false</includeTestScope>
        </configuration>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
        <configuration>
          <java>
            <!-- hack/format.sh lists the newer files; the older ones keep their format -->
            <includes>${format.files}</includes>
            <palantirJavaFormat>
              <version>2.103.0</version>
            </palantirJavaFormat>
          </java>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>${surefire.version}</version>
        <configuration>
          <!-- Property tests make much garbage. They take a sixth less time in a heap that starts at its full size (measured). -->
          <argLine>${test.jvm} -Xms1g ${test.jit}</argLine>
          <environmentVariables>
            <!-- Java passes only ASCII to another program if the user has no locale (measured). -->
            <LC_ALL>C.UTF-8</LC_ALL>
          </environmentVariables>
          <forkCount>${unit.forks}</forkCount>
          <redirectTestOutputToFile>true</redirectTestOutputToFile>
          <systemPropertyVariables>
            <java.util.logging.manager>org.jboss.logmanager.LogManager</java.util.logging.manager>
            <tests.tier>${tests.tier}</tests.tier>
            <keystore.pkcs12.keyPbeIterationCount>${test.keyIterations}</keystore.pkcs12.keyPbeIterationCount>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <version>${surefire.version}</version>
        <configuration>
          <!-- The optimizing compiler took over a quarter of these processes' CPU time (measured). The image runs without it too. -->
          <argLine>${test.jvm} -Xms512m -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m</argLine>
          <environmentVariables>
            <!-- With the default, kube-apiserver spent a third of its CPU time on collecting garbage (measured). -->
            <GOGC>400</GOGC>
            <LC_ALL>C.UTF-8</LC_ALL>
          </environmentVariables>
          <groups>${it.groups}</groups>
          <!-- Scenarios wait much of their time. Each process has servers, addresses and an API server of its own. -->
          <forkCount>${it.forks}</forkCount>
          <!-- the longest are late in the alphabet, and would be run alone at the end -->
          <runOrder>reversealphabetical</runOrder>
          <redirectTestOutputToFile>true</redirectTestOutputToFile>
          <systemPropertyVariables>
            <java.util.logging.manager>org.jboss.logmanager.LogManager</java.util.logging.manager>
            <tests.tier>${tests.tier}</tests.tier>
            <keystore.pkcs12.keyPbeIterationCount>${test.keyIterations}</keystore.pkcs12.keyPbeIterationCount>
            <operator.jar>${project.build.directory}/quarkus-app/quarkus-run.jar</operator.jar>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- make test-fast and make test -->
      <id>short</id>
      <properties>
        <tests.tier>short</tests.tier>
        <it.groups>core</it.groups>
        <!-- The optimizing compiler costs more CPU than it saves in a run of a few minutes (measured on two cores). -->
        <test.jit>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m</test.jit>
      </properties>
    </profile>
    <profile>
      <!-- make test-all -->
      <id>long</id>
      <properties>
        <tests.tier>long</tests.tier>
      </properties>
    </profile>
  </profiles>
</project>
