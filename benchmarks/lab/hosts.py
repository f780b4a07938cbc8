"""Shared setup for the scripts in this directory: two hosts, A and B, and their workloads, as network namespaces."""

import pathlib
import statistics
import subprocess
import time


def run(*command, check=True, timeout=60):
    try:
        done = subprocess.run(command, capture_output=True, text=True, timeout=timeout, stdin=subprocess.DEVNULL)
    except subprocess.TimeoutExpired:
        raise RuntimeError(f"{' '.join(command)}: timed out after {timeout} s") from None
    if check and done.returncode != 0:
        raise RuntimeError(f"{' '.join(command)}: {(done.stderr or done.stdout).strip()}")
    return done.stdout


class Hosts:
    """Network namespaces with a common name prefix. The veth ul0 connects A (192.168.39.1) and B (192.168.39.2)."""

    def __init__(self, directory, prefix, names):
        self.directory = pathlib.Path(directory)
        self.prefix = prefix
        self.names = names
        self.processes = []
        self.counted = []

    def ns(self, name):
        return self.prefix + name

    def inside(self, name, *command, **options):
        return run("ip", "netns", "exec", self.ns(name), *command, **options)

    def start(self, name, log, *command, counted=False):
        with open(self.directory / log, "w") as out:
            process = subprocess.Popen(["ip", "netns", "exec", self.ns(name), *command], stdin=subprocess.DEVNULL,
                                       stdout=out, stderr=subprocess.STDOUT)
        self.processes.append((process, log))
        if counted:
            self.counted.append(process.pid)
        return process

    def log(self, name):
        return (self.directory / name).read_text()

    def check_running(self):
        for process, log in self.processes:
            if process.poll() is not None:
                raise RuntimeError(f"the process that writes {log} exited: {self.log(log)[-300:]}")

    def await_(self, what, condition, seconds=60):
        end = time.monotonic() + seconds
        while not condition():
            self.check_running()
            if time.monotonic() > end:
                raise RuntimeError(f"timed out after {seconds} s waiting for: {what}")
            time.sleep(0.1)

    def wire(self, through=None):
        """Creates the namespaces. With `through`, the veths of A and B end in that namespace, as toA and toB."""
        for name in self.names:
            run("ip", "netns", "add", self.ns(name))
            run("ip", "-n", self.ns(name), "link", "set", "lo", "up")
            self.inside(name, "sysctl", "-qw", "net.ipv4.ip_local_port_range=1024 65535")
        for name, far, device in [("A", through, "toA"), ("B", through, "toB")] if through else [("A", "B", "ul0")]:
            run("ip", "link", "add", "ul0", "mtu", "1500", "netns", self.ns(name), "type", "veth", "peer", "name", device, "mtu", "1500",
                "netns", self.ns(far))
            run("ip", "-n", self.ns(far), "link", "set", device, "up")
        for name, host in (("A", 1), ("B", 2)):
            run("ip", "-n", self.ns(name), "addr", "add", f"192.168.39.{host}/24", "dev", "ul0")
            run("ip", "-n", self.ns(name), "link", "set", "ul0", "up")

    def nginx(self):
        self.start("W", "nginx.log", *self.nginx_command("ok"))

    def nginx_command(self, page, sizes=()):
        """Writes a configuration that serves the page on ports 80 and 8080, and returns the command that runs it.

        For each of the sizes, the path /SIZE has a page of that many bytes instead.
        """
        sized = "".join(f"location = /{size} {{ return 200 {'x' * size}; }}\n" for size in sizes)
        (self.directory / "nginx.conf").write_text(
            f"daemon off; master_process off; error_log stderr; pid {self.directory}/nginx.pid;\n"
            "events { worker_connections 4096; }\n"
            f"http {{ access_log off; keepalive_requests 100000000; client_body_temp_path {self.directory}; proxy_temp_path {self.directory};\n"
            f"fastcgi_temp_path {self.directory}; uwsgi_temp_path {self.directory}; scgi_temp_path {self.directory};\n"
            f"server {{ listen 80 backlog=4096; listen 8080 backlog=4096; {sized}location / {{ return 200 {page}; }} }} }}\n")
        return ["/usr/sbin/nginx", "-e", "stderr", "-p", str(self.directory), "-c", f"{self.directory}/nginx.conf"]

    def stop_all_but(self, first):
        """Stops the processes that were started after the given number of others."""
        self.processes, stopping = self.processes[:first], self.processes[first:]
        for process, _ in reversed(stopping):
            process.terminate()
        for process, _ in stopping:
            try:
                process.wait(10)
            except subprocess.TimeoutExpired:
                process.kill()
                process.wait()

    def down(self):
        self.stop_all_but(0)
        for name in self.names:
            run("ip", "netns", "del", self.ns(name), check=False)


def machine_ticks():
    """Returns the busy, stolen and total clock ticks, summed over all cores."""
    fields = [int(field) for field in pathlib.Path("/proc/stat").read_text().split("\n", 1)[0].split()[1:9]]
    return sum(fields) - fields[3] - fields[4] - fields[7], fields[7], sum(fields)


def three(values):
    return " / ".join(f"{value:.3g}" for value in (min(values), statistics.median(values), max(values)))
