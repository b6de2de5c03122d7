"""Logins, limits, imports and revocations in operator mode end as with nats-server. The trials are in ../operator."""
# case: gate=release seconds=70 cpu=15 needs=network,go,reference

import os
import sys
from pathlib import Path

os.execvp("go", ["go", "-C", Path(__file__).resolve().parents[1] / "operator", "run", ".", "compare", os.environ["NATS_REFERENCE"], sys.argv[1]])
