"""Builds or fetches the programs that a comparison needs. Each function does its work once, when it is first called."""

import functools
import os
import pathlib
import shutil
import subprocess
import sys

from hosts import run

HOME = pathlib.Path(__file__).resolve().parents[3]
SOURCES = HOME / "benchmarks/lab/native"
BUILT = HOME / "benchmarks/target/lab"
PEERS = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache") / "dunlin/lab/peers"
DEBIAN_PACKAGES = {"ip": "iproute2", "nft": "nftables", "wg": "wireguard-tools", "nginx": "nginx-light", "dnsmasq": "dnsmasq-base",
                   "redis-benchmark": "redis-tools", "redis-cli": "redis-tools", "setpriv": "util-linux"}


def require(*names: str) -> None:
    missing = sorted(name for name in set(names) if not shutil.which(name))
    if missing:
        packages = " ".join(DEBIAN_PACKAGES.get(name, name) for name in missing)
        raise RuntimeError(f"not in PATH: {', '.join(missing)}; on Debian, run: apt-get install {packages}")


@functools.cache
def checkout(directory: pathlib.Path = HOME) -> list[str]:
    """Returns the command that runs the overlay-node of a checkout, which builds itself if necessary."""
    launcher = str(directory / "overlay-node")
    if subprocess.run([launcher, "--version"], stdout=sys.stderr).returncode != 0:
        raise RuntimeError(f"{launcher} --version failed")
    return [launcher]


@functools.cache
def benchmarks_jdk() -> str:
    """Rebuilds the module `benchmarks` if its sources have changed, and returns the directory of the JDK that runs it."""
    script = 'home=$1 program=benchmarks/lab module=benchmarks jar=$1/benchmarks/target/benchmarks.jar; . "$home/tools/launch.bash"; prepare; echo "$jdk"'
    return run("bash", "-euc", script, "benchmarks", str(HOME), timeout=900).strip()


@functools.cache
def earlier(version: str) -> list[str]:
    """Returns the command that runs the overlay-node of a release, of another checkout, or of a Git commit."""
    if (HOME / "testing/compatibility/released" / version / "commit").is_file():
        return release(version)
    if pathlib.Path(version, "overlay-node").is_file():
        return checkout(pathlib.Path(version).resolve())
    commit = run("git", "-C", str(HOME), "rev-parse", "--verify", "--quiet", version + "^{commit}", check=False).strip()
    if not commit:
        raise RuntimeError(f'unknown version "{version}": expected a release in testing/compatibility/released, a checkout or a Git commit')
    directory = BUILT / commit
    if not (directory / ".exported").exists():
        directory.mkdir(parents=True, exist_ok=True)
        archive = directory / "source.tar"
        run("git", "-C", str(HOME), "archive", "--output", str(archive), commit)
        shutil.unpack_archive(archive, directory)
        archive.unlink()
        (directory / ".exported").touch()
    return checkout(directory)


def release(version: str) -> list[str]:
    """Runs a release's own jars with its own JVM flags. Third-party libraries come from this checkout's jar, which is last."""
    build = subprocess.run([HOME / "testing/compatibility/build-release", version], stdout=subprocess.PIPE, text=True)
    if build.returncode != 0:
        raise RuntimeError(f"release {version} could not be built")
    program = pathlib.Path(build.stdout.strip())
    if not (program / "cli.jar").is_file():
        raise RuntimeError(f"release {version} has no module cli: expected 0.2.0 or later")
    checkout()
    java = run("bash", "-c", 'program=compare; . "$0"; find_jdk; echo "$jdk/bin/java"', str(HOME / "tools/launch.bash")).strip()
    libraries = sorted(program.glob("jars/*.jar"))
    jars = [program / "cli.jar", *libraries, HOME / "cli/target/overlay-node.jar"]
    return [java, f"@{program}/jvm.options", "--enable-native-access=ALL-UNNAMED", "-cp", os.pathsep.join(map(str, jars)),
            "io.dunlin.cli.Launch"]


@functools.cache
def peers() -> pathlib.Path:
    """Returns the directory of wireguard-go and Nebula. Debian stable's wireguard-go lacks offloads, and is a poor baseline."""
    if not (PEERS / "versions").exists():
        print(f"fetching wireguard-go and Nebula from Debian unstable into {PEERS}", file=sys.stderr)
        run(str(HOME / "tools/fetch-unstable"), str(PEERS), "wireguard-go", "nebula", timeout=600)
    return PEERS / "usr/bin"


def peer_versions() -> list[str]:
    """Returns the versions of the peers if this run has used them."""
    return (PEERS / "versions").read_text().splitlines() if peers.cache_info().currsize else []


@functools.cache
def compiled(name: str, *flags: str) -> str:
    """Compiles native/NAME.c for this processor, whose vector instructions matter for checksums, and returns the program."""
    require("gcc")
    BUILT.mkdir(parents=True, exist_ok=True)
    program = str(BUILT / "".join((name, *flags)))
    run("gcc", "-O3", "-march=native", "-Wall", "-Wextra", "-o", program, str(SOURCES / f"{name}.c"), *flags)
    return program


@functools.cache
def postgresql() -> pathlib.Path:
    """Returns the directory of PostgreSQL's programs, which Debian does not put in PATH."""
    on_path = shutil.which("initdb")
    found = [pathlib.Path(on_path).resolve()] if on_path else sorted(pathlib.Path("/usr/lib/postgresql").glob("*/bin/initdb"))
    if not found:
        raise RuntimeError("not in PATH or /usr/lib/postgresql: initdb; on Debian, run: apt-get install postgresql")
    return found[-1].parent
