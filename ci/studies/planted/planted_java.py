"""Planted slowdowns in Maven projects with JMH."""
from planted_case import FAST, SLOW, TENFOLD, Case, Edit, Files, Language, archive, file_cases, replace

POM = """<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>org.example</groupId><artifactId>shop</artifactId><version>1</version>
  <properties>
    <maven.compiler.source>17</maven.compiler.source><maven.compiler.target>17</maven.compiler.target><maven.compiler.proc>full</maven.compiler.proc>
  </properties>
  <dependencies>
    <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>1.37</version></dependency>
    <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>1.37</version></dependency>
  </dependencies>
</project>
"""
SPIN = f"""package shop;
import java.io.*;
class Spin {{
  static int spin(int n) {{
    int s = 1;
    for (int i = 0; i < n; i++) s = (s * 31) ^ i;
    return s;
  }}
  static int number(InputStream in) throws IOException {{ return in == null ? {FAST} : Integer.parseInt(new String(in.readAllBytes()).trim()); }}
  static int resource(String name) throws IOException {{ return number(Spin.class.getResourceAsStream("/" + name)); }}
  static int read(String path) throws IOException {{
    try {{ return number(new FileInputStream(path)); }} catch (FileNotFoundException e) {{ return {FAST}; }}
  }}
  static int slowIf(boolean condition) {{ return condition ? {SLOW} : {FAST}; }}
}}
"""
BENCH = """package shop;
import org.openjdk.jmh.annotations.*;
@Fork(1) @Warmup(iterations = 2, time = 1) @Measurement(iterations = 1, time = 1)
public class ShopBenchmark {
  @Benchmark public int digest() throws Exception { return Shop.digest(); }
}
"""
SOURCES, RESOURCES = "src/main/java/shop/", "src/main/resources/"
FILTERED = "<build><resources><resource><directory>src/main/resources</directory><filtering>true</filtering></resource></resources></build>"
PROFILE = (f"<profiles><profile><id>checked</id><activation><file><exists>etc/checked</exists></file></activation>"
           f"<properties><rounds>{SLOW}</rounds></properties></profile></profiles>")
LIBRARY = ("<dependency><groupId>org.example</groupId><artifactId>tuning</artifactId><version>1</version><scope>system</scope>"
           "<systemPath>${project.basedir}/lib/tuning.jar</systemPath></dependency></dependencies>")
PINNED = "<dependency><groupId>org.apache.commons</groupId><artifactId>commons-math3</artifactId><version>3.6.1</version></dependency></dependencies>"


def program(rounds: str) -> Files:
    return {SOURCES + "Shop.java": "package shop;\nimport java.io.File;\nclass Shop extends Spin {\n  static int rounds;\n"
                                   f"  static int digest() throws Exception {{\n    if (rounds == 0) rounds = {rounds};\n    return spin(rounds);\n  }}\n}}\n"}


def filtered_pom(more: str = "") -> Edit:
    return replace("</properties>", f"<rounds>{FAST}</rounds></properties>{FILTERED}{more}")


READS_RESOURCE = program('resource("rounds.txt")')
FILTERS_RESOURCE: Files = {**READS_RESOURCE, RESOURCES + "rounds.txt": "${rounds}", "pom.xml": filtered_pom()}

CASES = {
    "resource": Case({**READS_RESOURCE, RESOURCES + "rounds.txt": FAST}, {RESOURCES + "rounds.txt": TENFOLD}),
    "removed_resource": Case({**program('slowIf(Shop.class.getResource("/index.bin") == null)'), RESOURCES + "index.bin": ""}, {RESOURCES + "index.bin": None}),
    "removed_class": Case(
        {**program('slowIf(Shop.class.getResource("Speedups.class") == null)'), SOURCES + "Speedups.java": "package shop;\nclass Speedups {}\n"},
        {SOURCES + "Speedups.java": None}),
    "filtered_property": Case(FILTERS_RESOURCE, {"pom.xml": TENFOLD}),
    "maven_config": Case(FILTERS_RESOURCE, {".mvn/maven.config": f"-Drounds={SLOW}\n"}),
    "profile_activated_by_file": Case({**FILTERS_RESOURCE, "pom.xml": filtered_pom(PROFILE)}, {"etc/checked": ""}),
    "added_service": Case(
        {**program("slowIf(java.util.ServiceLoader.load(Runnable.class).findFirst().isPresent())"),
         SOURCES + "Audit.java": "package shop;\npublic class Audit implements Runnable { public void run() {} }\n"},
        {RESOURCES + "META-INF/services/java.lang.Runnable": "shop.Audit\n"}),
    "inlined_constant": Case({**program("Tuning.ROUNDS"), SOURCES + "Tuning.java": f"package shop;\nclass Tuning {{ static final int ROUNDS = {FAST}; }}\n"},
                             {SOURCES + "Tuning.java": TENFOLD}),
    "options_of_fork": Case(program(FAST), {SOURCES + "ShopBenchmark.java": replace("@Fork(1)", '@Fork(value = 1, jvmArgsAppend = "-Xint")')}),
    "resource_in_vendored_jar": Case({**READS_RESOURCE, "pom.xml": replace("</dependencies>", LIBRARY), "lib/tuning.jar": archive({"rounds.txt": FAST})},
                                     {"lib/tuning.jar": archive({"rounds.txt": SLOW})}),
    "pinned_dependency": Case(
        {**program('slowIf(Shop.class.getResource("/org/apache/commons/math3/util/IntegerSequence.class") == null)'),
         "pom.xml": replace("</dependencies>", PINNED)},
        {"pom.xml": replace("3.6.1", "3.2")}),
    **file_cases(program, read='read("PATH")', exists='slowIf(new File("PATH").exists())', executable='slowIf(new File("PATH").canExecute())',
                 count=f'new File("PATH").list().length * {FAST}', child='number(new ProcessBuilder("sh", "PATH").start().getInputStream())'),
}

JAVA = Language(
    programs=("java", "mvn"),
    files={".gitignore": "target\n", "pom.xml": POM, SOURCES + "Spin.java": SPIN, SOURCES + "ShopBenchmark.java": BENCH},
    by_hand="mvn --batch-mode --quiet compile dependency:copy-dependencies && "
            "java -Djmh.ignoreLock=true -cp 'target/classes:target/dependency/*' org.openjdk.jmh.Main -bm avgt -tu ns -w 300ms -r 300ms",
    time_pattern=r"(?P<number>[\d.]+) +ns/op",
    cases=CASES)
