"""The usual client of each product under a constant load: `clients.py PRODUCT RATE SECONDS PORT...`.

It prints `ready` when the load starts, and then the start, latency and success of each request, and the lost writes.
"""

import json
import sys
import time
import urllib.request
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

import psycopg
import pymongo
import pymysql
import redis
from pymemcache.client.hash import HashClient

HOST = "127.0.0.1"


class Client(NamedTuple):
    """Sends request number n, and lists the numbers that a store has kept."""

    send: Callable[[int], object]
    stored: Callable[[], set[int]] | None = None


def http(ports: list[int]) -> Client:
    """Read through a proxy."""
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    return Client(lambda _: opener.open(f"http://{HOST}:{ports[0]}/").read())


def sql(connect: Callable[[], psycopg.Connection | pymysql.Connection], table: str) -> Client:
    """Insert rows, each on its own connection."""

    def execute(statement: str) -> set[int]:
        with connect() as connection, connection.cursor() as cursor:
            cursor.execute(statement)
            return {row[0] for row in cursor.fetchall()} if cursor.description else set()

    execute(f"CREATE TABLE {table} (n INT)")
    return Client(lambda n: execute(f"INSERT INTO {table} VALUES ({n})"), lambda: execute(f"SELECT n FROM {table}"))


def postgresql(ports: list[int]) -> Client:
    """Write with libpq."""
    return sql(lambda: psycopg.connect(host=HOST, port=ports[0], user="postgres", autocommit=True), "writes")


def mysql(ports: list[int]) -> Client:
    """Write with PyMySQL."""
    return sql(
        lambda: pymysql.connect(host=HOST, port=ports[0], user="root", autocommit=True, ssl_disabled=True),
        "mysql.writes",
    )


def mongodb(ports: list[int]) -> Client:
    """Form a replica set whose first member is the primary, and write to it."""
    hosts = [f"{HOST}:{port}" for port in ports]
    members = [{"_id": n, "host": host, "priority": 1 + (n == 0)} for n, host in enumerate(hosts)]
    first = pymongo.MongoClient(hosts[0], directConnection=True)
    first.admin.command("replSetInitiate", {"_id": "set", "members": members})
    while not first.admin.command("hello")["isWritablePrimary"]:
        time.sleep(0.5)
    writes = pymongo.MongoClient(hosts, replicaSet="set").shop.writes
    writes.with_options(write_concern=pymongo.WriteConcern(w=len(hosts))).insert_one({"_id": -1})
    return Client(lambda n: writes.insert_one({"_id": n}), lambda: {row["_id"] for row in writes.find()})


def redis_store(ports: list[int]) -> Client:
    """Write with redis-py. The pool is as large as the load needs."""
    store = redis.Redis(HOST, ports[0], max_connections=1000)
    return Client(lambda n: store.set(str(n), 1), lambda: set(map(int, store.keys())))


def memcached(ports: list[int]) -> Client:
    """Look keys up, and store those that miss."""
    cache = HashClient([(HOST, port) for port in ports], use_pooling=True)
    return Client(lambda n: cache.get(str(n)) or cache.set(str(n), 1))


CLIENTS = {
    "http": http,
    "postgresql": postgresql,
    "mysql": mysql,
    "mongodb": mongodb,
    "redis": redis_store,
    "memcached": memcached,
}


def offer(client: Client, rate: int, seconds: int) -> dict[str, object]:
    """Send the load, each request on its own thread."""
    start = time.monotonic()

    def request(n: int) -> dict[str, float]:
        try:
            client.send(n)
            ok = True
        except Exception:
            ok = False
        return {"at": n / rate, "latency": time.monotonic() - start - n / rate, "ok": ok}

    print("ready", flush=True)
    with ThreadPoolExecutor(rate * seconds) as pool:
        pending = []
        for n in range(rate * seconds):
            time.sleep(max(0, start + n / rate - time.monotonic()))
            pending.append(pool.submit(request, n))
    requests = [future.result() for future in pending]
    acknowledged = {n for n, result in enumerate(requests) if result["ok"]}
    return {"requests": requests, "lost": len(acknowledged - client.stored()) if client.stored else 0}


if __name__ == "__main__":
    rate, seconds, *ports = map(int, sys.argv[2:])
    print(json.dumps(offer(CLIENTS[sys.argv[1]](ports), rate, seconds)))
