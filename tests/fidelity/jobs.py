"""Jobs on the RabbitMQ at the port BROKER_PORT. Each finished job appends its number and its delay to the file `done`.

`jobs.py consume` and `celery -A jobs worker` run them, and `jobs.py amqp|celery RATE SECONDS` publishes them.
"""

import json
import os
import sys
import time
from pathlib import Path

import pika
from celery import Celery
from pika.adapters.blocking_connection import BlockingChannel

HOST, PORT = "127.0.0.1", int(os.environ["BROKER_PORT"])
app = Celery("jobs", broker=f"amqp://{HOST}:{PORT}")


@app.task(name="job")
def job(n: int, published: float) -> None:
    """Wait for the time in WORK."""
    time.sleep(float(os.environ["WORK"]))
    with Path("done").open("a") as done:
        done.write(f"{n} {time.time() - published}\n")


def open_queue() -> BlockingChannel:
    """Open a durable queue, with the prefetch count of Spring AMQP."""
    channel = pika.BlockingConnection(pika.ConnectionParameters(HOST, PORT)).channel()
    channel.queue_declare("jobs", durable=True)
    channel.basic_qos(prefetch_count=250)
    return channel


def consume() -> None:
    """Run jobs one at a time, and acknowledge each afterwards."""
    channel = open_queue()
    for delivery, _, body in channel.consume("jobs"):
        job(*json.loads(body))
        channel.basic_ack(delivery.delivery_tag)


def publish(library: str, rate: int, seconds: int) -> None:
    """Publish at a constant rate, after a first job has shown that a consumer runs."""
    channel = open_queue() if library == "amqp" else None

    def send(n: int) -> object:
        return channel.basic_publish("", "jobs", json.dumps([n, time.time()])) if channel else job.delay(n, time.time())

    send(-1)
    while not Path("done").exists():
        time.sleep(0.1)
    time.sleep(2)
    print("ready", flush=True)
    start = time.monotonic()
    for n in range(rate * seconds):
        time.sleep(max(0, start + n / rate - time.monotonic()))
        send(n)
    time.sleep(5)
    delays = {int(n): float(delay) for n, delay in map(str.split, Path("done").read_text().splitlines()) if n != "-1"}
    print(json.dumps({"delays": sorted(delays.values()), "lost": rate * seconds - len(delays)}))


if __name__ == "__main__":
    if sys.argv[1] == "consume":
        consume()
    else:
        publish(sys.argv[1], int(sys.argv[2]), int(sys.argv[3]))
