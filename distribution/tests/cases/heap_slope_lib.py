"""Measures what a server holds and does not count, and how that grows with the number of instances. Not a case."""

import collections
import json
import os
import re
import subprocess
import time

from framing_lib import payload
from heap_peers_lib import Thing
from peer import check, note
from rig import http_text

LIMIT = 2048
ROUNDS = 4  # with many threads, some round may still be the first to reach one of them
SIZES = SMALL, MEDIUM, LARGE = 100, 60_000, (1 << 20) - 1000  # the last leaves room in max_payload for headers
UNKEPT = 70_000  # a loop keeps two arrays of up to 64 KiB for MQTT publishes, and drops them after a larger one
UPKEEP = 5  # seconds between two passes of the server over its idle caches
MATCHES, SPARES = "match_results", "spare_arrays"  # shares of the budget that the upkeep empties
POOL = "transport_pool"  # like a cache, it belongs to no instance
LOOP_POOL = 4 << 20  # direct memory that Netty's pool keeps for each loop, and fills only after many uses
MEMORY_SHARDS, BLOCK = 16, 256 << 10  # the most shards for memory streams, and the size of the blocks in which they keep messages
# What zlib holds outside the heap for each of these objects.
NATIVE = {"java.util.zip.Deflater": 256 << 10, "java.util.zip.Inflater": 40 << 10}
# A complete collection may otherwise leave dead objects in place, and the histogram shows them as arrays.
JAVA_OPTIONS = "-XX:+UseSerialGC -XX:MarkSweepDeadRatio=0 -XX:MarkSweepAlwaysCompactCount=1 -XX:TieredStopAtLevel=1"


def varz(port):
    return json.loads(http_text(port, "/varz"))


def direct(port):
    return varz(port)["resources"]["memory"]["buffers_used"]


class Census:
    """The live objects of a server, and what its budget counts."""

    def __init__(self, server, port):
        pid = server.process.pid
        beside = os.path.join(os.path.dirname(os.path.realpath(f"/proc/{pid}/exe")), "jcmd")
        words = [beside if os.path.exists(beside) else "jcmd", "-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC", str(pid), "GC.class_histogram"]
        for _ in range(3):  # the two figures must be of one moment, and an upkeep may come between them
            before = varz(port)["memory_budget"]["used"]
            histogram = subprocess.run(words, capture_output=True, text=True, timeout=120, check=True).stdout
            figures = varz(port)
            if abs(figures["memory_budget"]["used"] - before) < 16 << 10:
                break
        self.bytes, self.objects = collections.Counter(), collections.Counter()
        for count, size, name in re.findall(r"(?m)^ *\d+: +(\d+) +(\d+) +(\S+)", histogram):
            self.bytes[name] += int(size) + int(count) * NATIVE.get(name, 0)
            self.objects[name] += int(count)
        assert self.bytes, histogram
        self.live, self.counted = sum(self.bytes.values()), figures["memory_budget"]["used"]
        self.shares = collections.Counter({name: share["used"] for name, share in figures["memory_budget"]["shares"].items()})
        self.cached = figures["memory_budget"].get("kinds", {}).get("cache", 0) + self.shares[POOL]
        self.direct = figures["resources"]["memory"]["buffers_used"]

    def uncounted_since(self, former):
        return self.live - former.live - (self.counted - former.counted)

    def show_growth(self, former, count):
        """Arrays take most bytes, but only the server's own classes tell who holds them."""
        grown = (self.bytes - former.bytes).most_common()
        own = [each for each in grown[6:] if "natrium" in each[0] and self.objects[each[0]] - former.objects[each[0]] >= count / 2]
        for name, size in grown[:6] + own[:14]:
            print(f"       {size // count:9} bytes in {(self.objects[name] - former.objects[name]) / count:7.1f} of {name}", flush=True)


class Slope:
    """Compares each scenario with the state that the one before has left, so that one histogram serves for two."""

    def __init__(self, site, count, patience):
        self.site, self.count, self.patience = site, count, patience
        for _ in range(site.processors):  # each census asks on the next loop, and a loop's first answer makes its part of Netty's pool
            varz(site.http)
        self.levellers = [site.client("plain").listen(f"level.{n}") for n in range(site.processors)]
        self.things = [Thing(site.mqtt, f"level{n}", "plain", qos=1) for n in range(site.processors) if site.name == "mqtt"]
        # The hash of its name chooses a memory stream's shard, so names that end in consecutive letters reach each shard.
        self.streams = [f"LEVEL{chr(ord('A') + n)}" for n in range(min(site.processors, MEMORY_SHARDS) + 1) if site.has_jetstream]
        for n, name in enumerate(self.streams):
            self.levellers[0].api(f"STREAM.CREATE.{name}", name=name, subjects=[name, name + ".filler"], storage="memory" if n else "file", allow_direct=True)
        for name in self.streams[1:]:
            self.compact(name)

    def compact(self, stream: str) -> None:
        """Leaves one message in a full block of a memory shard. The shard moves it to a second block, which it keeps from then on."""
        client, size = self.levellers[0], BLOCK // 16
        client.ask(stream, payload(SMALL))
        for _ in range(BLOCK // size):
            client.ask(stream + ".filler", payload(size))
        client.api(f"STREAM.PURGE.{stream}", filter=stream + ".filler")

    def level(self):
        """A loop or shard may keep buffers of its own. The same last messages on each make them the same in each census."""
        for n, client in enumerate(self.levellers):
            for size in (LARGE, MEDIUM, SMALL):
                client.publish([f"level.{n}"], payload(size), "level", ["Level: 1"])
                client.expect(1, payload(size))
        for thing in self.things:
            thing.publish(["unheard"], payload(UNKEPT))
        for name in self.streams:
            for size in (LARGE, MEDIUM, SMALL):
                stored = self.levellers[0].ask(name, payload(size), ["Level: 1"])
                self.levellers[0].request(f"$JS.API.DIRECT.GET.{name}", b'{"seq":%d}' % stored["seq"])
            self.levellers[0].api(f"STREAM.PURGE.{name}")

    def census(self):
        return Census(self.site.server, self.site.http)

    def settled(self, look, is_right, pause=UPKEEP / 2):
        """Looks again until the result is right or the patience is at its end."""
        end = time.monotonic() + self.patience
        while not is_right(seen := look()) and time.monotonic() < end:
            time.sleep(pause)
        return seen

    def rest(self):
        """Waits for the upkeep to drop the levellers' spare arrays. By then it has trimmed the pool of direct memory too.

        Match results must go as well: their estimate is generous, which hides growth while they are there, and fakes it when they go."""
        def held():
            return sum(share["used"] for name, share in varz(self.site.http)["memory_budget"]["shares"].items() if name in (MATCHES, SPARES))
        self.settled(held, lambda used: used <= LIMIT * self.count, 0.25)

    def run(self, scenarios):
        """Many subjects cost the wait for two upkeeps, so in the short form only the last scenario uses them."""
        for scenario in scenarios:
            scenario.grow(self.count, self.site.is_short)
            # Brief uses send other sizes, and a loop's pool keeps up to 32 KiB of heap for each size that it has seen.
            scenario.grow(max(2, self.site.processors), True)
            scenario.shrink(scenario.kept[-1])  # the first deletion loads classes
        if self.streams and not self.site.is_short:
            # A file shard frees its last write buffer at first, but once it has been quiet, it keeps that until the next fsync.
            self.level()
            self.rest()
        self.level()
        self.rest()
        first = last = self.census()
        for scenario in scenarios:
            last = self.measure(scenario, last, self.site.is_short and scenario is not scenarios[-1])
        self.check_direct(scenarios, first.direct)
        self.check_return(scenarios, first)

    def measure(self, scenario, last, is_brief):
        """Adds instances, judges them, and returns the new census."""
        count = self.count
        for number in range(1, 2 * ROUNDS + 1):
            before = last
            scenario.grow(count, is_brief)
            self.level()
            if number > 1 or not is_brief:
                self.rest()
            last = self.settled(self.census, lambda now, before=before: now.uncounted_since(before) <= LIMIT * count)
            uncounted, counted = last.uncounted_since(before) // count, (last.counted - last.cached - before.counted + before.cached) // count
            # A thread's buffer comes or goes once, and may fake or hide growth. What the instances hold grows in each round.
            has_shrunk = last.live - last.shares[SPARES] < before.live - before.shares[SPARES] - LIMIT * count
            # The block cache may give back megabytes for several rounds. Such a round proves nothing either way, so a later one decides.
            if not has_shrunk and (uncounted <= LIMIT or number >= ROUNDS):
                break
            note(f"{scenario.name}: round {number} is in doubt, because the heap has {'shrunk' if has_shrunk else 'grown'}", uncounted)
        if not check(f"{scenario.name}: bytes for each instance", uncounted <= LIMIT, f"{uncounted} uncounted, {counted} counted without caches"):
            last.show_growth(before, count)
        return last

    def check_direct(self, scenarios, before):
        """Blocks wait in their pool for two upkeeps, so this is judged once for all scenarios."""
        count = self.count * len(scenarios)
        self.rest()
        after = direct(self.site.http)
        # With two loops the pool is full after a round, so those runs find what an instance holds. Further loops may fill their part.
        filling = LOOP_POOL * max(0, self.site.processors - 2)
        if after - before > LIMIT * count and after <= filling:
            note(f"{self.site.name}: direct memory is within the pools of the loops", after // self.site.processors)
            return
        for _ in range(ROUNDS - 1):
            if after - before <= LIMIT * count:
                break
            # Netty's pool grows in large steps while it adapts to the traffic. What the instances hold grows with each round.
            note("direct memory has grown, so there is another round", (after - before) // count)
            for scenario in scenarios:
                scenario.grow(self.count, True)
            self.level()
            self.rest()
            before, after = after, self.settled(lambda: direct(self.site.http), lambda now, after=after: now - after <= LIMIT * count)
        check(f"{self.site.name}: bytes of direct memory for each instance", after - before <= LIMIT * count, (after - before) // count)

    def check_return(self, scenarios, first):
        """Deletes what was added since a census. A thread's buffer or a stream's index may grow once, but what instances leave grows in each round."""
        def is_counted_back(now):
            return now.counted - now.cached - (before.counted - before.cached) <= LIMIT * self.count

        def is_freed(now):
            return now.uncounted_since(before) <= LIMIT * count

        before, added = first, [(scenario, instances) for scenario in scenarios for instances in scenario.kept[2:]]
        for number in range(1, ROUNDS + 1):
            count = sum(len(instances) for _, instances in added)
            for scenario, instances in added:
                scenario.shrink(instances)
            self.level()
            self.rest()
            last = self.settled(self.census, lambda now: is_counted_back(now) and is_freed(now))
            # Once there is doubt, a buffer that a shard has dropped meanwhile must not settle it.
            has_shrunk = number > 1 and last.uncounted_since(before) < -LIMIT * count
            if is_counted_back(last) and is_freed(last) and not has_shrunk or number == ROUNDS:
                break
            note(f"the heap has {'shrunk' if has_shrunk else 'grown'} after the deletions, so there is another round", last.uncounted_since(before) // count)
            for scenario in scenarios:
                scenario.grow(self.count, True)
            before, added = last, [(scenario, scenario.kept[-1]) for scenario in scenarios]
        check(f"{self.site.name}: deleting gives back what was counted, but for caches", is_counted_back(last), dict(last.shares - before.shares))
        if not check(f"{self.site.name}: uncounted bytes that stay of a deleted instance", is_freed(last), last.uncounted_since(before) // count):
            last.show_growth(before, count)
