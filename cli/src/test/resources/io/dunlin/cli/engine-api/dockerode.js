// Takes the swarm's objects through their life with dockerode, and prints what it reads back as JSON.
// Dockerode sends most options both in the query and in the body.
const Docker = require("dockerode");

const docker = new Docker();
const status = (call) => call.then(() => "ok", (error) => error.statusCode);

// Updates the newest version of an object, and returns its specification afterwards.
async function change(object, changes) {
    const before = await object.inspect();
    try {
        await object.update({ ...before.Spec, ...changes, version: before.Version.Index });
    } catch (error) {
        if (error.message.includes("out of sequence")) {
            return change(object, changes); // The server has changed the object meanwhile.
        }
        throw error;
    }
    const after = await object.inspect();
    return { advanced: after.Version.Index > before.Version.Index, spec: after.Spec };
}

async function main() {
    const labels = { Labels: { a: "b" } };
    const Data = Buffer.alloc(200000, "a").toString("base64");
    const secret = await docker.createSecret({ Name: "js", Data });
    const config = await docker.createConfig({ Name: "js", Data });
    const network = await docker.createNetwork({ Name: "js", Driver: "overlay", CheckDuplicate: true });
    const service = await docker.createService({
        Name: "js",
        TaskTemplate: {
            ContainerSpec: { Image: "busybox" },
            Resources: { Reservation: { MemoryBytes: 31457280 } }, // CapRover misspells Reservations.
            Networks: [{ Target: "js" }],
        },
        Mode: { Replicated: { Replicas: 0 } },
    });
    const node = docker.getNode((await docker.listNodes())[0].ID);
    const swarm = { inspect: () => docker.swarmInspect(), update: (options) => docker.swarmUpdate(options) };
    const results = {
        secret: await change(secret, labels),
        config: await change(config, labels),
        service: await change(service, labels),
        node: await change(node, labels),
        swarm: (await change(swarm, { rotateWorkerToken: true })).advanced,
        listed: (await docker.listServices({ filters: { label: ["a=b"] } })).length,
    };
    results.config.spec.Data = results.config.spec.Data === Data;
    for (const [name, object] of Object.entries({ service, secret, config, network })) {
        await object.remove();
        results[`${name} removed`] = await status(object.inspect());
    }
    console.log(JSON.stringify(results));
}

main();
