#!/usr/bin/env python3
"""Records which forms of a value nats-server takes for each key, and which imports form a cycle.

    record_config_forms.py NATS_SERVER FOLDER

Writes forms.tsv and cycles.tsv, which ConfigFormsTest reads.
"""

import random
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

FORMS = (
    '0 1 2 -1 3000 5000000000 0.5 2.0 -0.5 1K 2MB 1Gi 2s "2" "0" "0s" "2s" "-2s" "1.5s" "500ms" "1m30s" "1h" '
    '"" "2K" "1G" "1GB" "20%" true false "auto" "off" "always" [] {}'
).split()

CERTIFICATE = 'cert_file: "%TLS%/server-cert.pem", key_file: "%TLS%/server-key.pem"'
TLS = "tls { " + CERTIFICATE + ", @ }"
TLS_KEYS = "timeout connection_rate_limit handshake_first min_version ocsp_peer"
LINK_KEYS = "port listen write_deadline ping_interval ping_max"
CLUSTER = "cluster { name: c, port: 6222, @ }"
GATEWAY = "system_account: S, accounts { S {} }, gateway { name: c, port: 7222, @ }"
LEAF = "leafnodes { port: 7422, @ }"
REMOTE = 'leafnodes { remotes: [ { url: "nats://127.0.0.1:7422", @ } ] }'
WEBSOCKET = "websocket { port: 8080, no_tls: true, @ }"
MQTT = "server_name: s, jetstream {}, mqtt { port: 1883, @ }"
ACCOUNT = "accounts { A { @ } }"
LOGIN = "authorization { @ }"
PASSWORD = "authorization { user: u, password: p, @ }"
THRESHOLDS = "compression { mode: s2_auto, rtt_thresholds: [ @ ] }"


def within(outer: str, inner: str) -> str:
    return outer.replace("@", inner)


# A block with @ in the place of one entry, and the keys to try there. "-" tries the bare value.
BLOCKS = [
    (
        "@",
        "port listen http https http_port monitor_port prof_port prof_block_rate logfile_size_limit logfile_max_num "
        "max_control_line max_connect_line max_payload max_pending max_connections max_traced_msg_len max_subscriptions "
        "max_sub_tokens ping_interval ping_max write_deadline lame_duck_duration lame_duck_grace_period "
        "connect_error_reports reconnect_error_reports max_closed_clients jetstream ocsp_cache",
    ),
    (TLS, TLS_KEYS),
    (within(TLS, "verify: true, ocsp_peer { @ }"), "verify allowed_clockskew ca_timeout cache_ttl_when_next_update_unset"),
    ("ocsp_cache { type: local, @ }", "save_interval preserve_revoked"),
    (LOGIN, "timeout"),
    (PASSWORD, "timeout"),
    ("authorization { users: [ { user: u, password: p, permissions { @ } } ] }", "allow_responses"),
    ("authorization { users: [ { user: u, password: p, permissions { allow_responses { @ } } } ] }", "max expires"),
    (CLUSTER, LINK_KEYS + " connect_retries pool_size compression"),
    (within(CLUSTER, LOGIN), "timeout"),
    (within(CLUSTER, PASSWORD), "timeout"),
    (within(CLUSTER, TLS), TLS_KEYS),
    (within(CLUSTER, THRESHOLDS), "-"),
    (GATEWAY, LINK_KEYS + " connect_retries"),
    (within(GATEWAY, LOGIN), "timeout"),
    (within(GATEWAY, PASSWORD), "timeout"),
    (within(GATEWAY, TLS), TLS_KEYS),
    (within(GATEWAY, 'gateways: [ { name: d, url: "nats://127.0.0.1:7223", ' + TLS + " } ]"), TLS_KEYS),
    (LEAF, LINK_KEYS + " reconnect dial_timeout compression min_version"),
    (within(LEAF, LOGIN), "timeout"),
    (within(LEAF, PASSWORD), "timeout"),
    (within(LEAF, TLS), TLS_KEYS),
    (within(LEAF, THRESHOLDS), "-"),
    (REMOTE, "first_info_timeout dial_timeout compression jetstream_cluster_migrate"),
    (within(REMOTE, "jetstream_cluster_migrate { @ }"), "leader_migrate_delay"),
    (within(REMOTE, TLS), TLS_KEYS),
    (
        'leafnodes { remotes: [ { url: "ws://127.0.0.1:8080", proxy { url: "http://127.0.0.1:3128", @ } } ] }',
        "timeout",
    ),
    (WEBSOCKET, "port listen handshake_timeout ping_interval compression"),
    (within(WEBSOCKET, LOGIN), "timeout"),
    ("websocket { port: 8080, " + TLS + " }", TLS_KEYS),
    (
        MQTT,
        "port listen ack_wait js_api_timeout max_ack_pending stream_replicas consumer_replicas "
        "consumer_inactive_threshold",
    ),
    (within(MQTT, LOGIN), "timeout"),
    (within(MQTT, TLS), TLS_KEYS),
    (
        "jetstream { @ }",
        "sync_interval max_memory_store max_file_store max_outstanding_catchup max_buffered_size max_buffered_msgs "
        "request_queue_limit info_queue_limit meta_compact meta_compact_size meta_compact_sync max_concurrent_io",
    ),
    (
        "jetstream { limits { @ } }",
        "max_ack_pending max_ha_assets max_request_batch default_max_consumers duplicate_window",
    ),
    ("jetstream { limits { batch { @ } } }", "max_inflight_per_stream max_inflight_total max_msgs timeout"),
    ("jetstream {}, " + ACCOUNT, "jetstream"),
    (
        "jetstream {}, " + within(ACCOUNT, "jetstream { @ }"),
        "max_memory max_store max_streams max_consumers max_bytes_required mem_max_stream_bytes "
        "disk_max_stream_bytes max_ack_pending",
    ),
    (within(ACCOUNT, "limits { @ }"), "max_connections max_subscriptions max_payload max_leafnodes"),
    (within(ACCOUNT, "msg_trace { dest: t, @ }"), "sampling"),
    (within(ACCOUNT, "mappings { a: [ { dest: b, @ } ] }"), "weight"),
    ("mappings { a: [ { dest: b, @ } ] }", "weight"),
    (within(ACCOUNT, 'exports: [ { service: "a.*", @ } ]'), "response_threshold account_token_position"),
    (within(ACCOUNT, 'exports: [ { stream: "a.*", @ } ]'), "account_token_position"),
    (within(ACCOUNT, "exports: [ { service: a, latency { subject: l, @ } } ]"), "sampling"),
    ('operator: "%CONFIG%/operator.jwt", resolver { type: full, dir: "%DIR%", @ }', "limit interval timeout"),
    ('operator: "%CONFIG%/operator.jwt", resolver { type: cache, dir: "%DIR%", @ }', "limit ttl timeout"),
]


def is_valid(server: str, folder: Path, config: str) -> bool:
    with tempfile.TemporaryDirectory() as scratch:
        file = Path(scratch, "server.conf")
        places = {"%TLS%": folder.parents[4] / "testkit/src/main/resources/tls", "%CONFIG%": folder, "%DIR%": Path(scratch, "jwt")}
        for name, path in places.items():
            config = config.replace(name, str(path))
        file.write_text(config + "\n", encoding="utf-8")
        return subprocess.run([server, "-t", "-c", file], capture_output=True, check=False).returncode == 0


def forms(server: str, folder: Path) -> Iterator[str]:
    yield "\t".join(FORMS)
    for block, keys in BLOCKS:
        for key in keys.split():
            template = block if key == "-" else within(block, key + ": @")
            taken = ["+" if is_valid(server, folder, within(template, form)) else "." for form in FORMS]
            yield "".join(taken) + "\t" + template


def imports(dice: random.Random) -> str:
    """Two or three accounts that import from each other in a ring."""
    names = "ABC"[: dice.choice([2, 2, 3])]
    kind = dice.choice(["stream", "service"])
    shapes = dice.choice([["a", "b", "c"], ["a.*", "b.*", "*.a", "a.b"], ["*", "a"], ["a.>", "b.>", "a.*.>", "a.b.>"]])
    accounts = []
    for at, name in enumerate(names):
        subject = dice.choice(shapes)
        alike = [to for to in shapes if (to.count("*"), to.count(">")) == (subject.count("*"), subject.count(">"))]
        to = dice.choice(alike)
        to = dice.choice([to, to.replace("*", "$1")])
        other = names[(at + 1) % len(names)]
        entry = f'{{ {kind}: {{ account: {other}, subject: "{subject}" }}, to: "{to}" }}'
        accounts.append(f'{name} {{ exports: [ {{ {kind}: ">" }} ], imports: [ {entry} ] }}')
    return "accounts { " + ", ".join(accounts) + " }"


def cycles(server: str, folder: Path) -> Iterator[str]:
    """nats-server takes the accounts in a random order. "?" says that its verdict depends on that."""
    dice = random.Random(1)
    for config in sorted({imports(dice) for _ in range(160)}):
        verdicts = {is_valid(server, folder, config) for _ in range(24)}
        yield ("?" if len(verdicts) > 1 else "+" if True in verdicts else ".") + "\t" + config


def main() -> None:
    server, folder = sys.argv[1], Path(sys.argv[2]).resolve()
    for name, lines in (("forms.tsv", forms), ("cycles.tsv", cycles)):
        (folder / name).write_text("".join(line + "\n" for line in lines(server, folder)), encoding="utf-8")


if __name__ == "__main__":
    main()
