"""The loads: a server on host B, and a client on host A whose report is parsed. A report that shows errors is rejected."""

import contextlib
import dataclasses
import json
import pathlib
import re
import shutil
import signal
import subprocess
from collections.abc import Callable, Iterator

from hosts import run

from . import programs
from .overlays import OVERLAY, Overlay

SERVER = OVERLAY["B"]
IPERF_PORT, FLOOD_PORT, FIRST_SOCKPERF_PORT, REDIS_PORT, HTTP_PORT, POSTGRESQL_PORT = 5201, 9100, 20_000, 6379, 8080, 5432
PAYLOAD = 64
# Only packets of equal length share a send, so one size would flatter Dunlin.
SIZES = range(100, 1001, 10)
LONGEST_QUERY = 196
# redis-benchmark takes a number of requests instead of a duration.
REDIS_REQUESTS_PER_SECOND = 30_000
# PostgreSQL refuses to run as root.
AS_NOBODY = ["setpriv", "--reuid=nobody", "--regid=65534", "--clear-groups"]


@dataclasses.dataclass(frozen=True)
class Result:
    value: float  # in the load's unit
    work: float  # how much was done, in the unit by which the load's CPU time is divided
    sent_bytes: int  # the underlay must have carried at least this much from A to B
    details: dict[str, float] = dataclasses.field(default_factory=dict)


@dataclasses.dataclass(frozen=True)
class Load:
    unit: str
    work_unit: str
    tools: tuple[str, ...]
    run: Callable[[Overlay, int], Result]  # takes the duration in seconds
    prepare: Callable[[], object] = lambda: None
    is_less_better: bool = False


def client(overlay: Overlay, seconds: int, *command: object) -> str:
    return overlay.hosts.inside(overlay.workloads["A"], *overlay.pinned("A"), *map(str, command), timeout=10 * seconds + 60)


def is_listening(overlay: Overlay, port: int, host: str = "B") -> bool:
    return bool(overlay.hosts.inside(overlay.workloads[host], "ss", "-Hlntu", f"sport = :{port}"))


def start_server(overlay: Overlay, port: int, *command: object, host: str = "B") -> subprocess.Popen[bytes]:
    """Starts a server that runs until the overlay is taken down, and waits until it listens."""
    log = f"{port}.log" if host == "B" else f"{host}-{port}.log"
    process = overlay.hosts.start(overlay.workloads[host], log, *overlay.pinned(host), *map(str, command))
    overlay.hosts.await_(f"a server on port {port}", lambda: is_listening(overlay, port, host))
    return process


@contextlib.contextmanager
def temporary_server(overlay: Overlay, port: int, *command: object) -> Iterator[None]:
    """Runs a server for one measurement. Afterwards, its report is in the log PORT.log."""
    process = start_server(overlay, port, *command)
    yield
    process.send_signal(signal.SIGINT)
    try:
        process.wait(10)
    except subprocess.TimeoutExpired:
        raise RuntimeError(f"{command[0]} did not exit within 10 s of SIGINT") from None
    overlay.hosts.processes.remove((process, f"{port}.log"))


def number(pattern: str, report: str) -> float:
    found = re.search(pattern, report)
    if not found:
        raise RuntimeError(f'expected "{pattern}" in the report: {report[-400:]}')
    return float(found[1])


def tcp(streams: int) -> Load:
    def measure(overlay: Overlay, seconds: int) -> Result:
        with temporary_server(overlay, IPERF_PORT, "iperf3", "--server"):
            # A new namespace inherits the machine's congestion control, and BBR would hide losses.
            report = json.loads(client(overlay, seconds, "iperf3", "--json", "-C", "cubic", "-c", SERVER, "-P", streams, "-t", seconds))
        if "error" in report:
            raise RuntimeError(f"iperf3: {report['error']}")
        received, sent = report["end"]["sum_received"], report["end"]["sum_sent"]
        return Result(received["bits_per_second"] / 1e9, received["bytes"] / 1e9, received["bytes"], {"retransmits": sent["retransmits"]})

    return Load("Gbit/s", "GB", ("iperf3",), measure)


def flood(overlay: Overlay, seconds: int) -> Result:
    program = programs.compiled("flood")
    with temporary_server(overlay, FLOOD_PORT, program, "receive", SERVER, FLOOD_PORT):
        sent = number(r"sent (\d+)", client(overlay, seconds, program, "send", SERVER, FLOOD_PORT, seconds))
    received = number(r"received (\d+)", overlay.hosts.log(f"{FLOOD_PORT}.log"))
    return Result(received / seconds, received / 1e6, int(received) * PAYLOAD, {"% lost": 100 * (1 - received / sent)})


def sockperf(overlay: Overlay, seconds: int, flows: int, *mode: str) -> str:
    """Returns the reports of the client and the server."""
    file = overlay.hosts.directory / "flows"
    file.write_text("".join(f"U:{SERVER}:{FIRST_SOCKPERF_PORT + i}\n" for i in range(flows)))
    both, last_port = ["-f", str(file), "-F", "epoll"], FIRST_SOCKPERF_PORT + flows - 1
    with temporary_server(overlay, last_port, "sockperf", "server", *both):
        report = client(overlay, seconds, "sockperf", *mode, *both, "-m", PAYLOAD, "-t", seconds)
    return report + overlay.hosts.log(f"{last_port}.log")


def sendto(flows: int) -> Load:
    def measure(overlay: Overlay, seconds: int) -> Result:
        report = sockperf(overlay, seconds, flows, "throughput")
        received, duration = number(r"Total (\d+) messages received", report), number(r"messages sent in ([\d.]+) sec", report)
        return Result(received / duration, received / 1e6, int(received) * PAYLOAD)

    return Load("packets/s", "million packets", ("sockperf",), measure)


def round_trip(flows: int) -> Load:
    def measure(overlay: Overlay, seconds: int) -> Result:
        report = sockperf(overlay, seconds, flows, "ping-pong", "--full-rtt")
        trips = number(r"Total Run.*ReceivedMessages=(\d+)", report)
        median, tail = (number(rf"percentile {rank}\.000 =\s*([\d.]+)", report) for rank in (50, 99))
        return Result(median, trips / 1e6, int(trips) * PAYLOAD, {"p99 µs": tail})

    return Load("µs", "million round trips", ("sockperf",), measure, is_less_better=True)


def redis(overlay: Overlay, seconds: int) -> Result:
    if not is_listening(overlay, REDIS_PORT):
        start_server(overlay, REDIS_PORT, "redis-server", "--save", "", "--protected-mode", "no", "--dir", overlay.hosts.directory)
        fill = f"for i = 0, {len(SIZES) - 1} do redis.call('set', string.format('key:%012d', i), string.rep('x', {SIZES.start} + {SIZES.step} * i)) end"
        client(overlay, seconds, "redis-cli", "-e", "-h", SERVER, "eval", fill, 0)
    count = 2 * REDIS_REQUESTS_PER_SECOND * seconds
    report = client(overlay, seconds, "redis-benchmark", "-h", SERVER, "-c", 50, "-n", count, "-r", len(SIZES), "--csv", "GET", "key:__rand_int__")
    return Result(number(r'"GET [^"]*","([\d.]+)"', report), count / 1e6, count)


def nginx(overlay: Overlay, seconds: int) -> Result:
    script = overlay.hosts.directory / "requests.lua"
    if not is_listening(overlay, HTTP_PORT):
        command = overlay.hosts.nginx_command("ok", SIZES)
        for host in overlay.backends:
            start_server(overlay, HTTP_PORT, *command, host=host)
        script.write_text(f"""local all = {{}}
            function init()
                for i = 1, 1000 do
                    local size = {SIZES.start} + {SIZES.step} * math.random(0, {len(SIZES) - 1})
                    all[i] = wrk.format(nil, "/" .. size .. "?" .. string.rep("q", math.random(0, {LONGEST_QUERY})))
                end
            end
            function request() return all[math.random(#all)] end""")
    report = client(overlay, seconds, "wrk", "-t1", "-c64", f"-d{seconds}s", "-s", script, f"http://{overlay.server}:{HTTP_PORT}/")
    if "Socket errors" in report or "Non-2xx" in report:
        raise RuntimeError(f"wrk reports failed requests: {report}")
    requests = number(r"(\d+) requests in", report)
    return Result(number(r"Requests/sec:\s*([\d.]+)", report), requests / 1e6, int(requests))


def start_postgresql(overlay: Overlay, binaries: pathlib.Path) -> None:
    data = overlay.hosts.directory / "postgresql"
    overlay.hosts.directory.chmod(0o711)
    data.mkdir(0o700)
    shutil.chown(data, "nobody")
    run(*AS_NOBODY, str(binaries / "initdb"), "--no-sync", "--no-locale", "--auth=trust", "--username=lab", str(data))
    with open(data / "pg_hba.conf", "a") as rules:
        rules.write(f"host all lab {OVERLAY['A']}/32 trust\n")
    start_server(overlay, POSTGRESQL_PORT, *AS_NOBODY, binaries / "postgres", "-D", data, "-h", SERVER, "-p", POSTGRESQL_PORT, "-k", data,
                 "-c", "fsync=off", "-c", "autovacuum=off")
    overlay.hosts.await_("PostgreSQL accepts connections", lambda: "ready to accept" in overlay.hosts.log(f"{POSTGRESQL_PORT}.log"))


def pgbench(overlay: Overlay, seconds: int) -> Result:
    """Runs read-only transactions on a table that fits into memory, so that no disk hides the cost of the network."""
    binaries = programs.postgresql()
    command = [binaries / "pgbench", "-h", SERVER, "-p", POSTGRESQL_PORT, "-U", "lab"]
    if not is_listening(overlay, POSTGRESQL_PORT):
        start_postgresql(overlay, binaries)
        client(overlay, seconds, *command, "--initialize", "postgres")
    report = client(overlay, seconds, *command, "--select-only", "--protocol=prepared", "--no-vacuum", "-c", 16, "-T", seconds, "postgres")
    transactions = number(r"actually processed: (\d+)", report)  # pgbench exits with an error if a client fails.
    return Result(number(r"tps = ([\d.]+)", report), transactions / 1e6, int(transactions))


LOADS = {
    "tcp1": tcp(1),
    "tcp4": tcp(4),
    "udp64": Load("packets/s", "million packets", (), flood, lambda: programs.compiled("flood")),
    "sendto1": sendto(1),
    "sendto1000": sendto(1000),
    "rtt1": round_trip(1),
    "rtt1000": round_trip(1000),
    "redis": Load("requests/s", "million requests", ("redis-server", "redis-benchmark", "redis-cli"), redis),
    "nginx": Load("requests/s", "million requests", ("nginx", "wrk"), nginx),
    "pgbench": Load("transactions/s", "million transactions", ("setpriv",), pgbench, programs.postgresql),
}
