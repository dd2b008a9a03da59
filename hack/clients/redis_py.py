"""redis-py; README.md describes the settings and the output."""

import itertools
import os
import sys
import threading
import time
from collections.abc import Callable

from redis.cluster import ClusterNode, RedisCluster

KEY, SCRIPT = os.environ["KEY"], os.environ["SCRIPT"]
RECOMMENDED = os.environ["RECOMMENDED"] == "true"


def connect() -> RedisCluster:
    seeds = [ClusterNode(host, 6379) for host in os.environ["SEEDS"].split(",")]
    if RECOMMENDED:
        return RedisCluster(startup_nodes=seeds, socket_connect_timeout=0.5, socket_timeout=2)
    return RedisCluster(startup_nodes=seeds)


def report(workload: str, result: str, detail: object) -> None:
    sys.stdout.write(f"{time.time_ns() // 1_000_000} {workload} {result} {detail!r}\n")
    sys.stdout.flush()


def repeat(workload: str, request: Callable[[int], object]) -> None:
    def run() -> None:
        for n in itertools.count():
            try:
                request(n)
                report(workload, "ok", n)
            except Exception as error:
                report(workload, "error", error)
            time.sleep(0.1)

    threading.Thread(target=run).start()


def receive(_: int) -> None:
    while True:
        message = subscription.get_sharded_message(timeout=1)
        if message is None:
            return
        if message["type"] == "smessage":
            report("message", "ok", message["data"])


client = connect()
repeat("write", lambda n: client.rpush(KEY, n))

sha, script = client.script_load(SCRIPT), client.register_script(SCRIPT)
repeat("script", lambda _: script([KEY]) if RECOMMENDED else client.evalsha(sha, 1, KEY))

subscription = connect().pubsub()
subscription.ssubscribe(os.environ["CHANNEL"])
repeat("subscribe", receive)
threading.Event().wait()
