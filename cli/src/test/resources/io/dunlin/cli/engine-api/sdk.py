"""Takes the swarm's objects through their life with Docker's Python SDK, and prints what it reads back as JSON.

Usage: sdk.py SCENARIO. The output does not depend on the server, unless the servers differ.
"""
import json
import sys
import time

import docker
from docker import types

client = docker.from_env()
api = client.api
SLEEP = ["sh", "-c", "trap exit TERM; echo hello; sleep 1000 & wait"]
SECOND = 10**9


def status(call, *arguments, **options):
    """Returns "ok", or the status of the error, which the servers word differently."""
    try:
        call(*arguments, **options)
        return "ok"
    except docker.errors.APIError as error:
        return error.status_code


def until(condition):
    deadline = time.monotonic() + 50
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"the condition in line {condition.__code__.co_firstlineno}")
        time.sleep(0.1)


def leave():
    """Leaves the swarm, and ignores one race in Docker itself.

    Right after an init, Docker may still write a certificate while it deletes their directory, and then reports an error.
    """
    try:
        return api.leave_swarm(force=True)
    except docker.errors.APIError as error:
        if "certificates: directory not empty" not in str(error):
            raise
        return True


def change(model, action):
    """Applies an action to the newest version of an object, and returns whether its version advanced."""
    while True:
        model.reload()
        before = model.attrs["Version"]["Index"]
        try:
            action()
            break
        except docker.errors.APIError as error:
            if "out of sequence" not in str(error):  # The server has changed the object meanwhile.
                raise
    model.reload()
    return model.attrs["Version"]["Index"] > before


def specs():
    """Creates a service without tasks for each group of options, and reads its specification back."""
    network = api.create_network("specs", driver="overlay", ipam={"Driver": "default"})["Id"]
    secret = api.create_secret("specs", b"a")["ID"]
    config = api.create_config("specs", b"a")["ID"]
    containers = {
        "plain": {},
        "process": dict(command="sh -c true", args=["a b"], env={"A": 1, "B": ""}, workdir="/tmp", user="1:2", tty=True),
        "flags": dict(open_stdin=True, read_only=True, init=False, isolation="default", hostname="{{.Node.ID}}"),
        "fqdn": dict(hostname="one.example.com", init=True),
        "stop": dict(stop_signal="SIGINT", stop_grace_period=5),
        "labels": dict(labels={"a": "", "b": "c=d"}),
        "groups": dict(groups=["shrinemaidens", "youkais"], cap_add=["CAP_SYSLOG"], cap_drop=["CAP_SYSLOG"]),
        "hosts": dict(hosts={"foobar": "127.0.0.1", "baz": "192.0.2.8"}),
        "dns": dict(dns_config=types.DNSConfig(["192.0.2.53"], ["local"], ["debug"])),
        "health": dict(healthcheck=types.Healthcheck(test="true", retries=3, timeout=10**6, interval=SECOND // 2)),
        "period": dict(healthcheck=types.Healthcheck(test="true", start_period=3 * SECOND)),
        "selinux": dict(privileges=types.Privileges(selinux_disable=True)),
        "nohealth": dict(healthcheck=types.Healthcheck(test=["NONE"])),
        "privileges": dict(privileges=types.Privileges()),
        "volume": dict(mounts=[types.Mount("/a", "data", no_copy=True, labels={"a": "b"}), "/tmp:/b:ro", "other:/c"]),
        "plugin": dict(mounts=[types.Mount("/a", "share/a@1", driver_config=types.DriverConfig("nfs", {"a": "b"}))]),
        "tmpfs": dict(mounts=[types.Mount("/a", "", type="tmpfs", tmpfs_size="1m", tmpfs_mode=0o700)]),
        "secret": dict(secrets=[types.SecretReference(secret, "specs", "a/b", uid="1", mode=0o400)]),
        "config": dict(configs=[types.ConfigReference(config, "specs")]),
    }
    templates = {
        "log": dict(log_driver=types.DriverConfig("none")),
        "resources": dict(resources=types.Resources(4000000, 3 << 30, 3500000, 2 << 30)),
        "generic": dict(resources=types.Resources(generic_resources={"gpu": 2})),
        "ownnode": dict(placement=["node.id==" + api.nodes()[0]["ID"]]),
        "restart": dict(restart_policy=types.RestartPolicy("any", delay=5, max_attempts=5)),
        "norestart": dict(restart_policy=types.RestartPolicy()),
        "constraints": dict(placement=["node.role == manager"]),
        "placement": dict(
            placement=types.Placement(
                preferences=[("spread", "com.dockerpy.test")], platforms=[("x86_64", "linux")], maxreplicas=1
            )
        ),
        "networks": dict(networks=[types.NetworkAttachmentConfig("specs", aliases=["one"])]),
        "force": dict(force_update=10),
    }
    services = {
        "update": dict(update_config=types.UpdateConfig(10, 5, "pause")),
        "monitor": dict(update_config=types.UpdateConfig(monitor=300000000, max_failure_ratio=0.4)),
        "order": dict(update_config=types.UpdateConfig(failure_action="rollback", order="start-first")),
        "rollback": dict(rollback_config=types.RollbackConfig(10, 5, "pause", 300000000, 0.4)),
        "legacy": dict(networks=["specs"]),
        "ports": dict(endpoint_spec=types.EndpointSpec(ports={12357: (1990, "udp"), 12562: (678,), 12563: 8080})),
        "highport": dict(endpoint_spec=types.EndpointSpec(ports={53243: 8080})),
        "hostport": dict(endpoint_spec=types.EndpointSpec(ports={12358: (1990, None, "host")})),
        "dnsrr": dict(endpoint_spec=types.EndpointSpec("dnsrr")),
        "servicelabels": dict(labels={"a": "", "b": "c=d"}),
    }
    results = {}
    for name in [*containers, *templates, *services]:
        container = types.ContainerSpec("busybox", **containers.get(name, {}))
        template = types.TaskTemplate(container, **templates.get(name, {}))
        mode = {"Replicated": {"Replicas": 0}}
        results[name] = status(api.create_service, template, name, mode=mode, **services.get(name, {}))
        if results[name] == "ok":
            results[name] = api.inspect_service(name)["Spec"]
            if name in ("plain", "update", "norestart"):
                results[name + " with defaults"] = api.inspect_service(name, insert_defaults=True)["Spec"]
            api.remove_service(name)
    results["line break"] = status(api.create_service, template, "lines", {"a": "two\nlines"}, mode)
    api.remove_secret(secret)
    api.remove_config(config)
    api.remove_network(network)
    return results


def service():
    results = {}
    web = client.services.create("busybox", SLEEP, name="web", labels={"tier": "front"}, container_labels={"a": "b"})

    def running():
        return [task for task in web.tasks({"desired-state": "running"}) if task["Status"]["State"] == "running"]

    until(running)
    results["task"] = running()[0]["Spec"]["ContainerSpec"]
    until(lambda: b"hello" in b"".join(web.logs(stdout=True)))
    results["negative tail"] = status(lambda: list(web.logs(stdout=True, tail=-1)))
    for label in ("tier", "tier=", "tier=front", "tier=back"):
        results["label " + label] = [each.name for each in client.services.list(filters={"label": label})]
    results["twice"] = status(client.services.create, "busybox", name="web")

    first = web.version
    results["unchanged"] = [change(web, web.update), web.attrs["Spec"], web.attrs.get("PreviousSpec")]
    results["stale"] = status(api.update_service, web.id, first, fetch_current_spec=True)
    results["scale"] = [change(web, lambda: web.scale(2)), web.attrs["Spec"]["Mode"]]
    until(lambda: len(running()) == 2)
    results["unlabel"] = [change(web, lambda: web.update(labels={})), web.attrs["Spec"]["Labels"]]
    results["again"] = [change(web, web.update), web.attrs["PreviousSpec"]["Labels"]]
    change(web, lambda: web.scale(0))
    results["force"] = [change(web, web.force_update), web.attrs["Spec"]["TaskTemplate"]]
    results["force 10"] = [change(web, lambda: web.update(force_update=10)), web.attrs["Spec"]["TaskTemplate"]]
    results["rename"] = status(change, web, lambda: web.update(name="other"))
    web.remove()
    results["removed"] = [status(web.reload), status(web.remove)]
    return results


def updates():
    """Applies partial updates, which the SDK completes from the specification that it has read."""
    first, second = (client.networks.create(name, "overlay") for name in ("first", "second"))

    def template(networks=None, **options):
        return types.TaskTemplate(types.ContainerSpec("busybox", ["true"], **options), networks=networks)

    api.create_service(
        template(labels={"a": "b"}, healthcheck=types.Healthcheck(test="true", retries=3, start_period=3 * SECOND)),
        "partial",
        labels={"c": "d"},
        mode=types.ServiceMode("replicated", 0),
        update_config=types.UpdateConfig(10, 5, "pause"),
        networks=["first", {"Target": "second"}],
        endpoint_spec=types.EndpointSpec(ports={12357: (1990, "udp"), 12562: (678,)}),
    )
    partial = client.services.get("partial")
    steps = {
        "labels": dict(labels={"e": "f"}),
        "one network": dict(networks=[first.id]),
        "other network": dict(task_template=template(), networks=[second.id]),
        "task network": dict(task_template=template([first.id])),
        "no health": dict(task_template=template(healthcheck={})),
        "no container labels": dict(task_template=template(labels={})),
        "no labels": dict(labels={}),
        "replaced": dict(task_template=template(), name="partial", mode=partial.attrs["Spec"]["Mode"]),
    }
    results = {}
    for name, options in steps.items():
        options["fetch_current_spec"] = name != "replaced"
        has_advanced = change(partial, lambda: api.update_service("partial", partial.version, **options))
        spec = json.dumps(partial.attrs["Spec"]).replace(first.id, "first").replace(second.id, "second")
        results[name] = [has_advanced, json.loads(spec)]
    partial.remove()
    return results


def tasks():
    """Finds the tasks and containers of services, and reads what is in them."""
    secret = client.secrets.create(name="given", data="秘密")
    config = client.configs.create(name="given", data="設定")
    files = dict(secrets=[types.SecretReference(secret.id, "given")], configs=[types.ConfigReference(config.id, "given")])
    reader = client.services.create("busybox", SLEEP, name="reader", mode=types.ServiceMode("global"), **files)
    brief = client.services.create("busybox", ["echo", "bye"], name="brief")
    absent = client.services.create("busybox", name="absent", constraints=["node.role==worker"])
    until(lambda: client.containers.list(filters={"name": "reader"}, ignore_removed=True))
    (container,) = client.containers.list(filters={"name": "reader"})
    results = {"files": container.exec_run("cat /run/secrets/given /given").output.decode(), "spec": reader.attrs["Spec"]}
    until(lambda: b"bye\n" in b"".join(brief.logs(stdout=True)))
    until(absent.tasks)
    results["owners"] = [[task["ServiceID"] == each.id for task in each.tasks()] for each in (reader, absent)]
    change(absent, lambda: absent.scale(5))
    until(lambda: {task["Slot"] for task in absent.tasks()} == {1, 2, 3, 4, 5})
    results["prefix"] = [each.name for each in client.services.list(filters={"name": "rea"})]
    for each in (reader, brief, absent, secret, config):
        each.remove()
    return results


def stored(collection, path):
    """Covers secrets or configs. The SDK has no call that updates them."""
    item = collection.create(name="a.b_c-d", data="東方".encode(), labels={"a": "b"})
    item.reload()
    results = {"created": item.attrs, "twice": status(collection.create, name=item.name, data=b"a")}

    def update(labels, index=None):
        url = api._url(path + "/{0}/update", item.id)
        version = {"version": index or item.attrs["Version"]["Index"]}
        api._result(api._post_json(url, data={**item.attrs["Spec"], "Labels": labels}, params=version))

    first = item.attrs["Version"]["Index"]
    results["unchanged"] = change(item, lambda: update({"a": "b"}))
    results["relabel"] = [change(item, lambda: update({"c": "d"})), item.attrs["Spec"]]
    results["stale"] = status(update, {}, first)
    for key, value in (("name", "A.b"), ("label", "c="), ("label", "a")):
        results[f"{key} {value}"] = [each.name for each in collection.list(filters={key: value})]
    if path == "/secrets":  # Docker has this filter only for secrets.
        results["names"] = [len(collection.list(filters={"names": name})) for name in (item.name, "a.b")]
    results["empty"] = status(collection.create, name="empty", data=b"")
    item.remove()
    results["removed"] = [status(item.reload), status(item.remove)]
    return results


def network():
    pool = types.IPAMPool("10.9.0.0/16", "10.9.1.0/24", "10.9.0.9")
    options = dict(labels={"a": "b"}, attachable=True, internal=True, ipam=types.IPAMConfig(pool_configs=[pool]))
    back = client.networks.create("back", "overlay", {"encrypted": ""}, scope="swarm", **options)
    until(lambda: back.reload() or len(back.attrs["Options"]) == 2)
    back.attrs["Options"].pop("com.docker.network.driver.overlay.vxlanid_list")
    results = {"created": back.attrs, "twice": status(client.networks.create, "back", "overlay", check_duplicate=True)}
    for label in ("a", "a=", "a=b"):
        results["label " + label] = [each.name for each in client.networks.list(filters={"label": label})]
    results["local"] = status(client.networks.get, "back", scope="local")
    user = client.services.create("busybox", name="user", networks=["back"], mode=types.ServiceMode("replicated", 0))
    results["in use"] = status(back.remove)
    user.remove()
    back.remove()
    results["removed"] = [status(back.reload), status(back.remove)]
    return results


def node():
    (own,) = client.nodes.list()
    spec = own.attrs["Spec"]
    results = {"unchanged": [change(own, lambda: own.update(spec)), own.attrs["Spec"]]}
    first = own.version
    changed = {**spec, "Labels": {"a": "b"}, "Availability": "pause"}
    results["changed"] = [change(own, lambda: own.update(changed)), own.attrs["Spec"]]
    results["stale"] = status(api.update_node, own.id, first, spec)
    for key, value in (("node.label", "a="), ("role", "worker"), ("name", "h")):
        results[f"{key} {value}"] = len(client.nodes.list(filters={key: value}))
    results["rename"] = status(change, own, lambda: own.update({**spec, "Name": "other"}))
    results["restored"] = [change(own, lambda: own.update(spec)), own.attrs["Spec"]]
    results["remove"] = [status(own.remove), status(own.remove, force=True), status(api.remove_node, "none")]
    return results


def swarm():
    own = client.swarm
    own.reload()
    tokens = own.attrs["JoinTokens"]
    results = {"unchanged": change(own, lambda: api.update_swarm(own.version, own.attrs["Spec"]))}
    results["rotate"] = change(own, lambda: api.update_swarm(own.version, own.attrs["Spec"], rotate_worker_token=True))
    results["tokens"] = {role: token == own.attrs["JoinTokens"][role] for role, token in tokens.items()}
    results["expiry"] = [change(own, lambda: own.update(node_cert_expiry=7200 * SECOND)), own.attrs["Spec"]["CAConfig"]]
    results["events"] = status(lambda: list(client.events(since=1, until=2, filters={"color": "red"})))
    results["leave"] = status(own.leave)
    return results


def has_final_certificates():
    """Docker can fail to leave a swarm while a rotation of the root CA still writes into its directory."""
    shown = api.inspect_swarm()
    return not shown["RootRotationInProgress"] and all(each["Description"].get("TLSInfo") == shown["TLSInfo"] for each in api.nodes())


def init():
    """Leaves the swarm, and initializes one with each group of options."""
    groups = {
        "plain": {},
        "pool": dict(default_addr_pool=["10.20.0.0/16", "10.30.0.0/16"], subnet_size=28, data_path_addr="127.0.0.1"),
        "ca": dict(swarm_spec=api.create_swarm_spec(node_cert_expiry=7776000 * SECOND, ca_force_rotate=6 * 10**12)),
        "raft": dict(swarm_spec=api.create_swarm_spec(snapshot_interval=5000, log_entries_for_slow_followers=1200)),
        "autolock": dict(swarm_spec=api.create_swarm_spec(autolock_managers=True)),
    }
    results = {}
    for name, options in groups.items():
        leave()
        results[name] = status(api.init_swarm, "127.0.0.1", "0.0.0.0:12377", **options)
        if results[name] == "ok" and name not in ("raft", "autolock"):
            shown = api.inspect_swarm()
            results[name + " shows"] = {key: shown[key] for key in ("Spec", "DefaultAddrPool", "SubnetSize")}
            results[name + " twice"] = status(api.init_swarm, "127.0.0.1", "0.0.0.0:12378")
            until(has_final_certificates)
    results["left"] = [leave(), status(api.inspect_swarm), api.leave_swarm(force=True)]
    return results


SCENARIOS = {
    "specs": specs,
    "service": service,
    "updates": updates,
    "tasks": tasks,
    "secret": lambda: stored(client.secrets, "/secrets"),
    "config": lambda: stored(client.configs, "/configs"),
    "network": network,
    "node": node,
    "swarm": swarm,
    "init": init,
}

print(json.dumps(SCENARIOS[sys.argv[1]]()))
