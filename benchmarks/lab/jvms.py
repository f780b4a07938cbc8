"""Runs Java programs in the lab's namespaces, with or without the agent, and talks to them through their standard streams."""

import base64
import functools
import os
import pathlib
import select
import subprocess

from hosts import Hosts, run

HOME = pathlib.Path(__file__).resolve().parents[2]
START_TIMEOUT = 90


def find_jdk():
    script = 'program=benchmarks/lab; . "$1/tools/launch.bash"; find_jdk; echo "$jdk"'
    return run("bash", "-euc", script, "agent", str(HOME)).strip()


def cpu_seconds(pid: int) -> float:
    user, system = pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[11:13]
    return (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")


@functools.cache
def build(jdk, programs, javac_flags, provided=()):
    """Compiles the programs, and returns their class path. It lacks the provided jars, which only the compiler gets."""
    jars, classes = programs / "target/class-path.txt", programs / "target/classes"
    if not jars.exists() or jars.stat().st_mtime < (programs / "pom.xml").stat().st_mtime:
        run("env", f"JAVA_HOME={jdk}", "mvn", "--batch-mode", "--quiet", "--file", str(programs / "pom.xml"), f"-Dmdep.outputFile={jars}",
            "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath", timeout=600)
        jars.touch()
    class_path = f"{classes}:{jars.read_text().strip()}"
    run(f"{jdk}/bin/javac", *javac_flags, "-d", str(classes), "-cp", ":".join([class_path, *provided]), *map(str, programs.glob("src/**/*.java")))
    return class_path


class JvmHosts(Hosts):
    """Hosts that run Java programs."""

    def __init__(self, directory, prefix, names, jdk, class_path):
        super().__init__(directory, prefix, names)
        self.jdk = jdk
        self.class_path = class_path
        self.jvms = {}

    def jvm(self, name, host, flags, program, *arguments, jdk=None):
        """Starts a JVM, and waits until its program is ready."""
        process = self.launch(name, host, flags, program, *arguments, jdk=jdk)
        self.answer(name, START_TIMEOUT)
        return process

    def launch(self, name, host, flags, program, *arguments, jdk=None, class_path=None, group=None):
        command = ["ip", "netns", "exec", self.ns(host), f"{jdk or self.jdk}/bin/java", *flags, "-cp", class_path or self.class_path,
                   program, *arguments]
        with open(self.directory / f"{name}.log", "w") as log:
            process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, text=True, group=group,
                                       env={**os.environ, "XDG_RUNTIME_DIR": str(self.directory)})
        self.processes.append((process, f"{name}.log"))
        self.jvms[name] = process
        return process

    def answer(self, name, seconds):
        output = self.jvms[name].stdout
        line = output.readline() if select.select([output], [], [], seconds)[0] else ""
        if not line:
            raise RuntimeError(f"{name} exited, or did not answer within {seconds} s: {self.log(f'{name}.log')[-2000:]}")
        return line

    def ask(self, client, command, secs):
        print(command, file=self.jvms[client].stdin, flush=True)
        return self.answer(client, secs + 300)  # On a slow machine, a cold Kafka producer needs minutes for its fixed load.


class Jvms(JvmHosts):
    """Hosts that run the programs of one Maven project."""

    def __init__(self, directory, prefix, names, programs, jar, javac_flags=()):
        jdk = find_jdk()
        super().__init__(directory, prefix, names, jdk, build(jdk, programs, tuple(javac_flags)))
        self.jar = jar
        self.keys = self.directory / "cluster.keys"
        self.keys.touch(0o600)
        self.keys.write_bytes(base64.b64encode(os.urandom(32)) + b"\n")

    def agent(self, name, number, join="192.168.39.1", jar=None):
        """Returns the flags that make a JVM a node of the encrypted network. The first node has nothing to join."""
        return [f"-javaagent:{jar or self.jar}=name={name},network=lab,encrypted=true,key-file={self.keys},"
                f"address=192.168.39.{number}" + (f",join={join}" if join else "")]
